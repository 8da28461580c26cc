// Verifies image archives for `docker load`.

import { digestOf } from '../image-store/bundled-registry.ts';
import { maxImageSize, unpackBytes } from '../image-store/decompress.ts';
import { type Bytes, readEntries } from '../image-store/file-tree.ts';

/** Rejects unless the layers are safe, fit the size limit and are those that the configuration names. */
export async function verifyImage(config: { rootfs?: { diff_ids?: string[] } }, layers: Bytes[]): Promise<void> {
  const expected = config.rootfs?.diff_ids;
  if (expected?.length !== layers.length) {
    throw new Error(
      `invalid manifest, layers length mismatch: expected ${expected?.length ?? 0}, got ${layers.length}`,
    );
  }
  let remainingBytes = maxImageSize;
  for (const [index, layer] of layers.entries()) {
    const archive = await unpackBytes(layer, remainingBytes);
    remainingBytes -= archive.length;
    const found = await digestOf(archive);
    if (found !== expected[index]) {
      throw new Error(`invalid diffID for layer ${index}: expected "${expected[index]}", got "${found}"`);
    }
    await readEntries(archive);
  }
}
