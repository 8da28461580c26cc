import { expect } from 'vitest';
import { gunzip } from '../../../base/lib/encoding/bytes.ts';
import { skipIf } from '../../../base/lib/testing/skip.ts';
import { builtImage, noImage } from '../testing/image.ts';
import { createEmulator } from './emulator.ts';

skipIf(noImage).test('a restored machine allocates only the pages in its snapshot', async () => {
  const { manifest, state, ...parts } = await builtImage();
  const saved = await gunzip(new Uint8Array(state));
  const before = process.memoryUsage.rss();
  const start = { state: saved.slice().buffer };
  const emulator = await createEmulator({ ...parts, memoryMiB: manifest.memoryMiB, start }, { onAgentBytes: () => {} });
  try {
    expect((process.memoryUsage.rss() - before) / 2 ** 20).toBeLessThan(manifest.memoryMiB / 2);
    // a state holds each page that is not all zeros
    expect(Math.abs((await emulator.save()).byteLength - saved.length)).toBeLessThan(4096);
  } finally {
    await emulator.destroy();
  }
});
