import { strToU8, zipSync } from 'fflate';
import { expect, test } from 'vitest';
import { readImported } from '../../../lessons/format/imported.ts';
import { fromFiles, fromUrl } from './sources.ts';

const details = { steps: [{ text: 'a.md' }], assets: { host01: [{ file: '*', target: '/opt' }] } };
const files: Record<string, Uint8Array> = {
  'lab/index.json': strToU8(JSON.stringify({ details })),
  'lab/assets/data': Uint8Array.of(1, 2, 255),
  'lab/unused.md': strToU8('unused'),
  'site/index.json': strToU8('[]'),
  'lab/a.md': strToU8('text'),
};
const used = ['lab/index.json', 'lab/assets/data', 'lab/a.md'];
const open = (zip: Uint8Array) => fromFiles([{ name: 'a.zip', file: new File([zip.slice()], 'a.zip') }]);

test.each(['/', '\\'])('reads a zip with %s in its paths', async (separator) => {
  const entries = Object.entries(files).map(([path, bytes]) => [path.replaceAll('/', separator), bytes]);
  const texts = await open(zipSync(Object.fromEntries(entries)));
  expect(Object.keys(texts)).toEqual(used);
  expect(readImported(texts).lessons[0]?.killercoda?.assets).toMatchObject([{ binary: true, text: 'AQL/' }]);
});

test('reads a GitHub repository', async () => {
  const texts = await fromUrl('https://github.com/ann/labs', async (url) => {
    if (url.includes('/git/trees/'))
      return Response.json({ tree: Object.keys(files).map((path) => ({ path, type: 'blob' })) });
    const bytes = files[url.split('/HEAD/')[1] ?? ''];
    return new Response(bytes?.slice(), { status: bytes ? 200 : 404 });
  });
  expect(Object.keys(texts)).toEqual(used);
});

test('refuses hostile and damaged archives', async () => {
  await expect(open(zipSync({ ...files, 'lab/assets/../../../x': strToU8('') }))).rejects.toThrow('path that leaves');
  await expect(open(zipSync(files).slice(0, -30))).rejects.toThrow('truncated');
  await expect(open(new Uint8Array())).rejects.toThrow('not a zip');
  const bomb = zipSync({ ...files, 'lab/a.md': new Uint8Array(2e6) });
  await expect(open(bomb)).rejects.toThrow('larger than 1.5 MB');
  const lastEntry = bomb.length - 22 - 46 - 'lab/a.md'.length;
  new DataView(bomb.buffer).setUint32(lastEntry + 24, 10_000, true);
  await expect(open(bomb)).rejects.toThrow('lab/a.md is damaged');
});

test('refuses an encrypted file, and one with a wrong checksum', async () => {
  const patched = (offset: number) => {
    const zip = Buffer.from(zipSync({ 'a/lesson.md': strToU8('text') }));
    zip[offset]! ^= 1;
    zip[zip.indexOf('PK\x01\x02') + offset + 2]! ^= 1;
    return zip;
  };
  const offsets = { flags: 6, checksum: 14 };
  await expect(open(patched(offsets.flags))).rejects.toThrow('a/lesson.md is encrypted');
  await expect(open(patched(offsets.checksum))).rejects.toThrow('a/lesson.md is damaged');
});

test('reads a name that Windows wrote in a DOS code page', async () => {
  const zip = Buffer.from(zipSync({ '_bung/lesson.md': strToU8('text') })).toString('latin1');
  const texts = await open(Buffer.from(zip.replaceAll('_bung', '\x81bung'), 'latin1'));
  expect(texts).toEqual({ 'übung/lesson.md': 'text' });
});

test('reads the pictures that each step shows, as far as they fit', async () => {
  const gif = (text: string) => strToU8(`GIF89a\x01${text}`);
  const texts = await open(
    zipSync({
      'index.json': strToU8(JSON.stringify({ details: { steps: [{ text: '1/a.md' }, { text: '2/a.md' }] } })),
      '1/a.md': strToU8('![](big.gif) ![](a%20b.gif) ![](https://example.com/c.gif) ![](../secret.txt)'),
      '2/a.md': strToU8('<img src="a b.gif">\n\n![](/ann/scenarios/lab/assets/c.gif?raw=true)'),
      '1/big.gif': gif('x'.repeat(2e6)),
      '1/a b.gif': gif('1'),
      '2/a b.gif': gif('2'),
      'assets/c.gif': gif('3'),
      'secret.txt': gif('4'),
    }),
  );
  const [lesson] = readImported(texts).lessons;
  const shown = lesson?.steps.map(({ pictures = [] }) => pictures.map(({ text }) => atob(text.slice(1)).at(-1)));
  expect(shown).toEqual([['1'], ['2', '3']]);
  expect(lesson?.killercoda?.notes).toEqual([expect.stringContaining('too large')]);
});
