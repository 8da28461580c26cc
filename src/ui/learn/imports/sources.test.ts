import { strToU8, zipSync } from 'fflate';
import { expect, test } from 'vitest';
import { fromFiles, fromUrl } from './sources.ts';

const zip = (files: Record<string, string>) =>
  zipSync(Object.fromEntries(Object.entries(files).map(([name, text]) => [name, strToU8(text)])));

const api = (ref: string) => `https://api.github.com/repos/o/r/git/trees/${ref}?recursive=1`;
const raw = (path: string) => `https://raw.githubusercontent.com/o/r/${path}`;
const isApi = (url: string) => url.startsWith('https://api.');
const treeWith = (path: string, truncated = false) => JSON.stringify({ tree: [{ path, type: 'blob' }], truncated });

const files = { 'course/pods/lesson.md': 'pods ü', 'course/pods/start/a.yaml': 'a: 1', 'course/src/files/b.ts': 'b' };
const lessons = { 'course/pods/lesson.md': 'pods ü', 'course/pods/start/a.yaml': 'a: 1' };

/** Serves these URLs and records the requests. */
function mockServer(responses: Record<string, string | Uint8Array | Response>) {
  const requests: string[] = [];
  const get = async (url: string) => {
    requests.push(url);
    const body = responses[url];
    if (body instanceof Response) return body;
    return body === undefined ? new Response('', { status: 404 }) : new Response(body as BodyInit);
  };
  return { get, requests };
}

test('reads only lesson files from a folder or zip', async () => {
  const found = Object.entries(files).map(([name, text]) => ({ name, file: new File([text], name) }));
  expect(await fromFiles(found)).toEqual(lessons);
  expect(await fromFiles([{ name: 'all.zip', file: new File([zip(files) as BlobPart], 'all.zip') }])).toEqual(lessons);
});

test('decodes UTF-16 and CRLF', async () => {
  const file = new File([new Uint8Array([0xff, 0xfe, 0x61, 0, 0x0d, 0, 0x0a, 0, 0xfc, 0])], 'lesson.md');
  expect(await fromFiles([{ name: 'pods/lesson.md', file }])).toEqual({ 'pods/lesson.md': 'a\nü' });
});

test('reads a GitHub folder with one API request', async () => {
  const tree = ['README.md', 'b/c d/lesson.md', 'b/c d/files/e.yaml', 'b/other.ts', 'f/lesson.md'].map((path) => ({
    path,
    type: 'blob',
    size: 3,
  }));
  const { get, requests } = mockServer({
    'https://api.github.com/repos/o/r/git/trees/main?recursive=1': JSON.stringify({ tree }),
    'https://raw.githubusercontent.com/o/r/main/b/c%20d/lesson.md': 'one',
    'https://raw.githubusercontent.com/o/r/main/b/c%20d/files/e.yaml': 'two',
  });
  expect(await fromUrl('https://github.com/o/r/tree/main/b', get)).toEqual({
    'b/c d/lesson.md': 'one',
    'b/c d/files/e.yaml': 'two',
  });
  expect(requests).toHaveLength(4);
  expect(requests.filter(isApi)).toHaveLength(1);
});

test('reads a zip or Markdown URL, and explains why others fail', async () => {
  const { get } = mockServer({
    'https://example.org/all.zip': zip(files),
    'https://example.org/pods/lesson.md': 'pods',
    'https://example.org/page': '<html>',
    'https://example.org/large/lesson.md': 'x'.repeat(2_000_000),
  });
  expect(await fromUrl('https://example.org/all.zip', get)).toEqual(lessons);
  expect(await fromUrl('https://example.org/pods/lesson.md', get)).toEqual({ 'pods/lesson.md': 'pods' });
  await expect(fromUrl('https://example.org/page', get)).rejects.toThrow(/not a GitHub repository/);
  await expect(fromUrl('https://example.org/none.zip', get)).rejects.toThrow(/not found/);
  await expect(fromUrl('https://example.org/large/lesson.md', get)).rejects.toThrow(/larger than 1.5 MB/);
  await expect(fromUrl('ftp://example.org/', get)).rejects.toThrow(/must start with https/);
  await expect(fromUrl('pods', get)).rejects.toThrow(/must start with https/);
});

test('reads the diagrams that a lesson displays, if they exist and fit', async () => {
  const used = {
    'pods/lesson.md': '![A](a.svg) ![B](./img/b.svg) ![C](missing.svg) ![D](large.svg) ![E](../outside.svg)',
    'pods/a.svg': 'a',
    'pods/img/b.svg': 'b',
  };
  const all = { ...used, 'pods/unused.svg': 'c', 'pods/large.svg': 'x'.repeat(1_500_000), 'outside.svg': 'e' };
  const entries = Object.entries(all);
  const { get } = mockServer(
    Object.fromEntries(
      [...entries, ['all.zip', zip(all)] as const].map(([path, body]) => [`https://example.org/${path}`, body]),
    ),
  );
  expect(await fromFiles(entries.map(([name, text]) => ({ name, file: new File([text], name) })))).toEqual(used);
  expect(await fromUrl('https://example.org/all.zip', get)).toEqual(used);
  expect(await fromUrl('https://example.org/pods/lesson.md', get)).toEqual(used);
});

test.each(['tree/term/fall', 'tree/term/fall/pods/', 'blob/term/fall/pods/lesson.md?plain=1'])(
  'finds a branch with a slash in its name: %s',
  async (path) => {
    const { get, requests } = mockServer({
      [api('term%2Ffall')]: treeWith('pods/lesson.md'),
      [raw('term/fall/lessons.txt')]: 'Not an index',
      [raw('term/fall/pods/lesson.md')]: 'one',
    });
    expect(await fromUrl(`https://github.com/o/r/${path}`, get)).toEqual({ 'fall/pods/lesson.md': 'one' });
    expect(requests.filter(isApi)).toHaveLength(2);
  },
);

test('an index file avoids the API', async () => {
  const { get, requests } = mockServer({
    [raw('term/fall/lessons.txt')]: '\ufeffREADME.md\r\n.\\a\\lesson.md\r\n"\\303\\274/lesson.md"\r\n../lesson.md',
    [raw('term/fall/a/lesson.md')]: 'one',
    [raw('term/fall/%C3%BC/lesson.md')]: 'two',
    [raw('HEAD/lessons.txt')]: 'deleted/lesson.md',
  });
  const texts = await fromUrl('https://github.com/o/r/tree/term/fall', get);
  expect(texts).toEqual({ 'fall/a/lesson.md': 'one', 'fall/ü/lesson.md': 'two' });
  await expect(fromUrl('https://www.github.com/o/r.git', get)).rejects.toThrow(/deleted\/lesson.md.*out of date/);
  expect(requests.filter(isApi)).toEqual([]);
});

test('a truncated listing is never imported', async () => {
  const { get } = mockServer({
    [api('main')]: treeWith('a/lesson.md', true),
    [api('main:pods')]: treeWith('lesson.md'),
    [raw('main/pods/lesson.md')]: 'one',
  });
  expect(await fromUrl('https://github.com/o/r/tree/main/pods', get)).toEqual({ 'pods/lesson.md': 'one' });
  await expect(fromUrl('https://github.com/o/r/tree/main', get)).rejects.toThrow(/too large to list/);
});

const reset = String(new Date(2026, 0, 1, 10, 42).getTime() / 1000);

test.each<[string, number, Record<string, string>, RegExp]>([
  [api('HEAD'), 403, { 'x-ratelimit-remaining': '0', 'x-ratelimit-reset': reset }, /limit.*10.42.*ZIP.*lessons\.txt/],
  [api('HEAD'), 403, {}, /refused.*later.*ZIP/],
  [api('HEAD'), 404, {}, /o\/r or its branch was not found/],
  [raw('HEAD/lessons.txt'), 429, { 'retry-after': '90' }, /rate limit.*in 2 min.*ZIP/],
])('explains why %s returned %i', async (url, status, headers, message) => {
  const { get } = mockServer({ [url]: new Response('', { status, headers }) });
  await expect(fromUrl('https://github.com/o/r', get)).rejects.toThrow(message);
});

test("composes the accents in the names of a Mac's zip", async () => {
  const archive = zip({ 'pods/lesson.md': 'pods', ['pods/files/menü.yaml'.normalize('NFD')]: 'a: 1' });
  const texts = await fromFiles([{ name: 'mac.zip', file: new File([archive as BlobPart], 'mac.zip') }]);
  expect(texts['pods/files/menü.yaml']).toBe('a: 1');
});
