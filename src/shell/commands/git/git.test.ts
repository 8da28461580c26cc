import { expect, test } from 'vitest';
import { FileTree } from '../../../base/files/file-tree.ts';
import { home, pathOf } from '../../../base/files/path.ts';
import { shellFilesOf } from '../../../base/files/shell-files.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { podsTerminal } from '../../../tools/kubectl/testing/pods-server.ts';
import { openShell } from '../../index.ts';

const url = 'https://github.com/acme/shop';
const blobs = [
  { path: 'k8s/a #1 ü.yaml', mode: '100644', content: 'a: b\r\n' },
  { path: 'empty', mode: '100644', content: '' },
  { path: 'link', mode: '120000', content: 'k8s' },
  { path: 'logo.png', mode: '100644', content: new Uint8Array(2000).fill(255) },
  { path: 'run.sh', mode: '100755', content: 'echo ran' },
].map((blob) => ({ ...blob, type: 'blob', size: blob.content.length }));

function gitHub(request: string): Response {
  if (/^https:\/\/api.github.com\/repos\/acme\/shop\/git\/trees\/(HEAD|release%2Fv1)\?/.test(request))
    return Response.json({ tree: [{ path: 'k8s', type: 'tree' }, { path: 'lib', type: 'commit' }, ...blobs] });
  const path = decodeURIComponent(new URL(request).pathname).replace(/^\/acme\/shop\/(HEAD|release\/v1)\//, '');
  const blob = blobs.find((each) => each.path === path);
  return new Response(blob?.content, { status: blob ? 200 : 404 });
}

async function run(line: string, web = gitHub, tree = new FileTree(), signal?: AbortSignal) {
  const { io, seen } = podsTerminal(async () => Response.json({}));
  tree.mkdir(home, { recursive: true });
  const { shell } = await openShell();
  await shell.run(`${line}; echo "exit $?"`, {
    ...io,
    files: shellFilesOf(tree),
    web: async (request) => web(request),
    signal,
  });
  return { tree, output: seen.err + seen.out, left: tree.readdir(home) };
}

const failing = (part: string, respond: () => Response) => (request: string) =>
  request.includes(part) ? respond() : gitHub(request);
const status = (code: number) => () => new Response('', { status: code });
const rateLimited = (seconds: string) => () => new Response('', { status: 429, headers: { 'retry-after': seconds } });
const listing = (tree: object[], truncated = false) => failing('/trees/', () => Response.json({ tree, truncated }));

test.each([
  [`${url}.git/`, 'shop'],
  ['--depth 1 git@github.com:acme/shop.git a/b/', 'a/b'],
  [`${url} .`, '.'],
])('git clone %s keeps bytes, modes and links', async (args, directory) => {
  const { tree, output } = await run(`git clone ${args}`);
  expect(output).toMatch(/^Cloning into .*submodule 'lib'.*no history.*exit 0/s);
  const at = (path: string) => pathOf(`${directory}/${path}`);
  for (const { path, content } of blobs) if (path !== 'link') expect(tree.readFile(at(path))).toEqual(toBytes(content));
  expect([tree.readlink(at('link')), tree.stat(at('run.sh'))?.mode, tree.readdir(at('lib'))]).toEqual([
    'k8s',
    0o755,
    [],
  ]);
});

test('retries only the file that was rate-limited', async () => {
  let requests = 0;
  const { output } = await run(`git clone -q ${url} && shop/run.sh`, (request) =>
    ++requests === 1 + blobs.length ? rateLimited('0.01')() : gitHub(request),
  );
  expect(output).toMatch(/Retrying in 0.01 s.*ran\nexit 0/s);
  expect(requests).toBe(2 + blobs.length);
});

test('-b requests only that branch, and -q prints only warnings', async () => {
  const { output } = await run(`git clone -qb release/v1 ${url}`, failing('HEAD', status(500)));
  expect(output).toBe("warning: submodule 'lib' was not cloned\nexit 0\n");
});

test.each([
  ['clone', /You must specify a repository.*exit 129/s],
  [`clone --bare ${url}`, /option `bare'.*exit 129/s],
  [`clone --depth=0 ${url}`, /depth 0 is not a positive number\nexit 128/],
  [`clone ${url} ''`, /could not create work tree/],
  [`clone ${url}s`, /repository '.*shops\/' not found/],
  [`clone -b v9 ${url}`, /Remote branch v9 not found in upstream origin/],
  [`clone ${url}/tree/main/k8s`, /hint: Clone https:\/\/github.com\/acme\/shop,/],
  ['clone https://me:secret@example.com/a/b', /'https:\/\/example.com\/a\/b': only public/],
  ['commit -m x', /'commit' is not supported.*without history.*exit 1\n/s],
  ['clnoe', /most similar command is\n\tclone/],
])('git %s explains its failure', async (args, message) => {
  expect(await run(`git ${args}`)).toMatchObject({ output: expect.stringMatching(message), left: [] });
});

test.each([
  ['returned error: 404', failing('run.sh', status(404))],
  ['rate limit', failing('run.sh', rateLimited('3600'))],
  [
    'reset',
    failing('run.sh', () => new Response(new ReadableStream({ pull: (body) => body.error(new Error('reset')) }))),
  ],
  ['not a list of files', failing('/trees/', () => new Response('<html>'))],
  ['too large', listing(blobs, true)],
  ['too large', listing([{ ...blobs[0], size: 1e9 }])],
  ["invalid path '../a'", listing([{ type: 'blob', path: '../a' }])],
  ['File exists', listing([...blobs, { type: 'commit', path: 'link/a' }])],
])('a failure leaves nothing: %s', async (message, web) => {
  expect(await run(`git clone ${url} a/b`, web)).toMatchObject({ output: expect.stringContaining(message), left: [] });
});

test('a full disk and Ctrl-C leave nothing', async () => {
  const full = await run(`git clone ${url} a/b`, gitHub, new FileTree({ capacity: 1000 }));
  expect(full).toMatchObject({ output: expect.stringContaining('No space left'), left: [] });
  const stop = new AbortController();
  const web = failing('run.sh', () => new Response(void stop.abort()));
  expect((await run(`git clone ${url}`, web, undefined, stop.signal)).left).toEqual([]);
});

test('a file that appears during the download is kept', async () => {
  const tree = new FileTree();
  const web = failing(
    'run.sh',
    () => new Response(void tree.writeFile(pathOf('shop/run.sh'), 'mine', { parents: true })),
  );
  expect((await run(`git clone ${url}`, web, tree)).output).toContain("'shop' already exists and is not an empty");
  expect(tree.readFile(pathOf('shop/run.sh'))).toEqual(toBytes('mine'));
});
