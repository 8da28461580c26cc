import { packTar, unpackTar } from 'modern-tar';
import { beforeEach, expect, test, vi } from 'vitest';
import { FileError } from '../../../base/files/file-system.ts';
import { TextFiles } from '../../../base/files/testing/text-files.ts';
import { concat, toBytes } from '../../../base/lib/encoding/bytes.ts';
import { channels, decodeFrames, encodeFrame } from '../../../base/lib/http/channel-stream.ts';
import { runKubectl } from '../index.ts';
import { podsTerminal, textOf } from '../testing/pods-server.ts';

let local: TextFiles;
const remote = new Map<string, string>();

/** A container with `test -d` and `tar`, its files in `remote`. */
function terminal() {
  const run = async (
    [program, ...words]: string[],
    input: Uint8Array,
  ): Promise<{ code: number; output?: Uint8Array }> => {
    const isFolder = (path: string) =>
      path === '/' || [...remote.keys()].some((file) => file.startsWith(`${path.replace(/\/$/, '')}/`));
    if (program === 'test') return { code: isFolder(words[1]!) ? 0 : 1 };
    if (words[0] === 'cf') {
      const root = words[2]!.replace(/\/$/, '');
      const found = [...remote].filter(([file]) => file === root || file.startsWith(`${root}/`));
      const entries = found.map(([file, text]) => ({
        header: { name: file.slice(1), type: 'file' as const, size: toBytes(text).length },
        body: toBytes(text),
      }));
      return { code: 0, output: await packTar(entries) };
    }
    for (const { header, data } of await unpackTar(input))
      remote.set(`${words.at(-1)!.replace(/\/$/, '')}/${header.name}`, textOf(data!));
    return { code: 0 };
  };
  const { io, seen } = podsTerminal(async (path, init) => {
    const spec = { containers: [{ name: 'app' }, { name: 'side' }] };
    if (!path.includes('/exec')) return Response.json({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'p' }, spec });
    const query = new URLSearchParams(path.split('?')[1]);
    const chunks: Uint8Array[] = [];
    if (query.get('stdin') === 'true')
      for await (const { channel, payload } of decodeFrames(init?.body as ReadableStream<Uint8Array>)) {
        if (channel === channels.close) break;
        if (channel === channels.stdin) chunks.push(payload);
      }
    const { code, output } = await run(query.getAll('command'), concat(chunks));
    const details = { causes: [{ reason: 'ExitCode', message: String(code) }] };
    const status = code === 0 ? { status: 'Success' } : { status: 'Failure', reason: 'NonZeroExitCode', details };
    return new Response(
      concat([
        ...(output ? [encodeFrame(channels.stdout, output)] : []),
        encodeFrame(channels.error, JSON.stringify(status)),
      ]),
    );
  });
  return { io: { ...io, files: local.io }, seen };
}

beforeEach(() => {
  local = new TextFiles();
  remote.clear();
  local.set('a.txt', 'a').set('site/index.html', 'hello').set('site/css/main.css', 'red');
  remote.set('/tmp/old', 'x').set('/srv/data/one', '1').set('/srv/data/deep/two', '2');
});

test.each([
  ['a.txt p:/tmp', { '/tmp/a.txt': 'a' }],
  ['a.txt p:/tmp/b.txt', { '/tmp/b.txt': 'a' }],
  ['site p:/tmp', { '/tmp/site/index.html': 'hello', '/tmp/site/css/main.css': 'red' }],
  ['./site/ p:/srv/new', { '/srv/new/index.html': 'hello', '/srv/new/css/main.css': 'red' }],
])('cp %s', async (line, files) => {
  const { io, seen } = terminal();
  expect(await runKubectl(`cp ${line}`, io)).toBe(0);
  expect(Object.fromEntries(remote)).toMatchObject(files);
  expect(remote.size).toBe(3 + Object.keys(files).length);
  expect(seen.err).toBe('Defaulted container "app" out of: app, side\n');
});

test.each([
  ['p:/tmp/old new.txt', { 'new.txt': 'x' }],
  ['p:/tmp/old site/old', { 'site/old': 'x' }],
  ['p:/srv/data copy', { 'copy/one': '1', 'copy/deep/two': '2' }],
  ['p:/srv/data .', { one: '1', 'deep/two': '2' }],
  ['p:/srv/data/ site/', { 'site/one': '1', 'site/deep/two': '2' }],
])('cp %s', async (line, files) => {
  const { io } = terminal();
  expect(await runKubectl(`cp ${line}`, io)).toBe(0);
  expect(Object.fromEntries(local)).toMatchObject(files);
  expect(local.keys().length).toBe(3 + Object.keys(files).length);
});

test.each(['.', 'site'])('a file is not downloaded into the directory %s', async (directory) => {
  const { io, seen } = terminal();
  const hint = vi.fn();
  expect(await runKubectl(`cp p:/tmp/old ${directory}`, { ...io, hint })).toBe(1);
  expect(seen.err).toContain(`error: open ${directory}: is a directory`);
  expect(hint).toHaveBeenCalledExactlyOnceWith(`Name the file: ${directory}/old`);
});

test('a download that cannot be stored fails', async () => {
  const { io, seen } = terminal();
  local.tree.sync = () => Promise.reject(new FileError('ENOSPC', '/'));
  expect(await runKubectl('cp p:/tmp/old a.txt', io)).toBe(1);
  expect(seen.err).toContain('a.txt: No space left on device');
});
