// Recognizes container image archives by their content.

import { isGzip, isTar, isZstd, streamOf } from '../../../base/lib/encoding/bytes.ts';

const tarMagicEnd = 262;
const imageEntryName = /^(oci-layout|blobs\/sha256\/\w{64}|\w{64}\/layer\.tar)$/;
const imageManifestKey = /"(Layers|manifests)"\s*:/;

/**
 * 'image' for the output of `docker save` or an OCI layout, whatever its name. A 'damaged' archive may have been one,
 * because the manifest comes last.
 */
export async function sniffArchive(file: Blob): Promise<'image' | 'damaged' | 'other'> {
  const head = new Uint8Array(await file.slice(0, tarMagicEnd).arrayBuffer());
  if (!isGzip(head) && !isZstd(head) && !isTar(head)) return 'other';
  const [{ createTarDecoder }, { maxImageSize, TooLargeError, unpackBytes, withEndBlocks }] = await Promise.all([
    import('modern-tar'),
    import('../../../nodes/image-store/decompress.ts'),
  ]);
  if (file.size > maxImageSize) return 'other';
  const bytes = new Uint8Array(await file.arrayBuffer());
  try {
    const tar = await unpackBytes(bytes);
    if (!isTar(tar)) return 'other';
    const entries = streamOf(withEndBlocks(tar))
      .pipeThrough(createTarDecoder({ strict: true }))
      .getReader();
    for (let entry = await entries.read(); entry.value; entry = await entries.read()) {
      const { header, body } = entry.value;
      const name = header.name.replace(/^(\.?\/)+/, '');
      if (imageEntryName.test(name)) return 'image';
      // Web sites and browser extensions have files of these names too.
      if (name !== 'manifest.json' && name !== 'index.json') await body.cancel();
      else if (imageManifestKey.test(await new Response(body).text())) return 'image';
    }
  } catch (error) {
    if (!(error instanceof TooLargeError)) return 'damaged';
  }
  return 'other';
}
