import { expect } from 'vitest';
import { skipIf } from '../../base/lib/testing/skip.ts';
import { loadNodeImage } from './image.ts';
import { fetchPublic, noImage } from './testing/image.ts';

skipIf(noImage).test('cold pages with a flipped bit are rejected', async () => {
  const damaging = async (path: string) => {
    if (!path.includes('cold-pages')) return fetchPublic(path);
    const bytes = new Uint8Array(await (await fetchPublic(path)).arrayBuffer());
    return new Response(bytes.with(-1, (bytes.at(-1) ?? 0) ^ 1));
  };
  await expect(loadNodeImage(damaging)).rejects.toThrow('node/cold-pages.bin: the file is damaged');
});
