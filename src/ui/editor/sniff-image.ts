import { isGzip, isZstd, streamOf } from '../../lib/encoding/bytes.ts';

/** Whether a file is the output of `docker save` or an OCI layout, whatever its name. */
export async function isImageArchive(file: Blob): Promise<boolean> {
  const head = new Uint8Array(await file.slice(0, 262).arrayBuffer());
  if (!isGzip(head) && !isZstd(head) && new TextDecoder().decode(head.subarray(257)) !== 'ustar') return false;
  const [{ createTarDecoder }, { maxImageSize, unpackBytes }] = await Promise.all([
    import('modern-tar'),
    import('../../cri/v86/images/decompress.ts'),
  ]);
  if (file.size > maxImageSize) return false;
  try {
    const bytes = new Uint8Array(await file.arrayBuffer());
    const entries = streamOf(await unpackBytes(bytes))
      .pipeThrough(createTarDecoder())
      .getReader();
    for (let entry = await entries.read(); entry.value; entry = await entries.read()) {
      const { header, body } = entry.value;
      const name = header.name.replace(/^(\.?\/)+/, '');
      if (/^(oci-layout|blobs\/sha256\/\w{64}|\w{64}\/layer\.tar)$/.test(name)) return true;
      // Web sites and browser extensions have files of these names too.
      if (name !== 'manifest.json' && name !== 'index.json') await body.cancel();
      else if (/"(Layers|manifests)"\s*:/.test(await new Response(body).text())) return true;
    }
  } catch {
    // Not a tar archive.
  }
  return false;
}
