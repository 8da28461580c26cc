// Where a site stores a blob. Some static hosts accept at most 25 MiB per file, so a larger blob is stored in parts.

/** Open tabs compute the parts of the next release's blobs, so this must not change. */
export const partBytes = 24 * 2 ** 20;

export const blobFolder = 'images/blobs/sha256';

/** The files in `blobFolder`, each with its range of the blob: HEX, or HEX.0, HEX.1 and so on. */
export function blobParts({ digest, size }: { digest: string; size: number }) {
  const hex = digest.slice('sha256:'.length);
  if (size <= partBytes) return [{ name: hex, start: 0, end: size }];
  return Array.from({ length: Math.ceil(size / partBytes) }, (_, i) => ({
    name: `${hex}.${i}`,
    start: i * partBytes,
    end: Math.min(size, (i + 1) * partBytes),
  }));
}
