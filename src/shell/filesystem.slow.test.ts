import { describe, expect, test, vi } from 'vitest';
import { ScaledClock } from '../base/env/scaled-clock.ts';
import { exportEntries } from '../base/files/archive.ts';
import { FileError } from '../base/files/file-system.ts';
import { FileTree } from '../base/files/file-tree.ts';
import { shellFilesOf } from '../base/files/shell-files.ts';
import { Volume } from '../base/files/volume.ts';
import type { KubectlTty } from '../tools/kubectl/io.ts';
import { createKubeconfig } from '../tools/kubectl/kubeconfig.ts';
import { collector } from './interpreter/streams.ts';
import { Shell } from './shell.ts';

vi.setConfig({ testTimeout: 60_000 });

async function terminal(setup = ':', capacity = 1e8) {
  let time = 0;
  const volume = new Volume({ capacity, now: () => ++time });
  const tree = new FileTree(volume);
  const shell = new Shell();
  const io = {
    fetch: async () => Response.json({ items: [] }),
    web: async () => new Response('x'.repeat(200_000)),
    files: shellFilesOf(tree),
    clock: new ScaledClock(),
    config: createKubeconfig(),
  };
  async function run(line: string, tty?: KubectlTty) {
    const [stdout, stderr] = [collector(), collector()];
    const code = await shell.run(line, { ...io, tty, stdout: stdout.write, stderr: stderr.write });
    return { code, stdout: stdout.text(), stderr: stderr.text() };
  }
  expect(await run(setup)).toMatchObject({ code: 0, stderr: '' });
  const complete = async (line: string) => (await shell.complete(line, io)).candidates;
  return { tree, volume, run, complete };
}

test.each([
  ['mkdir -p a/b; touch a/f; echo a/* a/*/ ../*/a ~/a/f*', 'a/b a/f a/b/ ../you/a /home/you/a/f'],
  ['mkdir a; touch a/f; rm a/f; ls; rmdir a; ls', 'a'],
  ['mkdir -m 700 a; stat -c %a a', '700'],
  ['echo /wD+ | base64 -d > a; cp a b; mv b c; base64 c; sort c | wc -l', '/wD+\n1'],
  ['echo grün > a; sed -i s/r/R/ a; sort -o b a; cat b', 'gRün'],
  ['echo "echo hi" > s; [ -x s ] || chmod +x s; cp s t; echo >> t; ./t', 'hi'],
  ['mkdir a; ln -s a l; [ -L l -a -d l -a ! -L a -a l -ef a ] && cd l && pwd -P', '/home/you/a'],
  ['mkdir a; touch a/f; ln -s a l; ln -s a m; rm l; rm -rf m; find .', '.\n./a\n./a/f'],
  ['ln -s nowhere l; [ -e l ] || echo *; ls -l | grep -c "^l.* l -> nowhere"; rm l', 'l\n1'],
  ['mkdir -p a/e; ln -s e a/l; cp -r a b; readlink b/l; realpath b/l', 'e\n/home/you/b/e'],
  ['echo 1 > a; : > b; ln -sf a b; ln -sf a b; cat b', '1'],
  ['echo s/1/2/ > s; echo 1 > a; sed -f s a', '2'],
  ['echo 1 > a; ln a b; echo 2 > b; cat a', '2'],
  [': > a; : > b; [ b -nt a ] && echo >> a && [ a -nt b ] && echo yes', 'yes'],
  ['[ -e "" -o -d "" ] || echo no', 'no'],
  ['echo 1 > a; cp /dev/null a; diff a <(:) && cd "$(mktemp -d)" && echo same', 'same'],
  ['helm create c > /dev/null; helm package c > /dev/null; rm -r c; helm show chart c-*.tgz | grep ^name', 'name: c'],
  ['helm create c > /dev/null; mv c/templates t; ln -s ../t c/templates; helm template c | grep -c "^kind: Dep"', '1'],
  ['touch k; ln -s k l; kubectl create cm c --from-file=. --dry-run=client -o jsonpath={.data}; echo', '{"k":""}'],
  ['mkdir a b; echo 1 > a/k; cd b; kubectl create cm c --from-file=../a --dry-run=client -o jsonpath={.data.k}', '1'],
])('%s', async (line, stdout) => {
  expect(await (await terminal()).run(line)).toEqual({ code: 0, stdout: `${stdout}\n`, stderr: '' });
});

describe('changes nothing', () => {
  async function unchangedBy(line: string) {
    const { run, tree } = await terminal('mkdir -p a/b/d; cd a/b; echo X > f');
    const before = exportEntries(tree);
    const result = await run(line);
    expect(exportEntries(tree)).toEqual(before);
    return result;
  }
  const withOperands = (lines: string[], operands: string[]) =>
    lines.flatMap((line) => operands.map((operand) => line.replace('%', operand)));

  test.each(['rm -rf "$UNSET"', 'rm -rf $UNSET', 'rm -rf missing'])('%s succeeds', async (line) => {
    expect(await unchangedBy(line)).toEqual({ code: 0, stdout: '', stderr: '' });
  });

  test.each([
    ...withOperands(['rm -r %', 'rmdir %', 'mv % /tmp/x', 'cp % x', 'scp % x', 'cat < %'], ['""', '', 'no', '.', '..']),
    ...withOperands(['echo > %', 'echo >> %'], ['""', '$UNSET', '.', '..', 'no/', 'no/..', 'f/x']),
    ...withOperands(['mv f %', 'cp f %', 'scp f %', 'cp -r % x', 'scp -r % x', 'mv d %'], ['""', '']),
    ...withOperands(['rm -rf %'], ['.', './', '..', 'd/..', '~', '/', '"$UNSET"/*']),
    ...withOperands(['sed -i "%" f'], ['s/X/me/demo/', 's/X/me/web/', 's/X/a/d', 's/X/a', 'dx', '/a/demo/d']),
    'sed -i -f <(echo s/X/me/demo/) f',
    ...withOperands(['ln -f % f'], ['""', 'no', 'f', 'd']),
    ...withOperands(['ln -sf % f'], ['""', 'f', '"$PWD/f"']),
    'mv d d/e',
  ])('%s fails', async (line) => {
    const { code, stderr } = await unchangedBy(line);
    expect(code).not.toBe(0);
    expect(stderr).not.toBe('');
  });
});

test.each([
  'cat big > f',
  'cat big >> f',
  '{ echo new; until grep -q new f; do sleep 0.1; done; cat big; } > f',
  '{ sleep 3.2; cat big; } > f',
  'tee f < big',
  'cp big f',
  'scp big f',
  'sed -i "r big" f',
  'curl -o f https://example.com',
])('%s fails without space, and keeps the old content', async (line) => {
  const { run } = await terminal('echo old > f; seq 15000 > big', 100_000);
  const { code, stderr } = await run(line);
  expect(stderr).toContain('No space left on device');
  expect(code).not.toBe(0);
  expect((await run('cat f')).stdout).toBe('old\n');
});

test.each(['echo > g', 'echo | tee g', 'cp f g', 'mv f g', 'mkdir d', 'helm package c', 'yq -i .a=1 f'])(
  '%s fails if the store refuses',
  async (line) => {
    const { run, tree } = await terminal('echo "a: 0" > f; helm create c');
    vi.spyOn(tree, 'sync').mockRejectedValue(new FileError('ENOSPC', '/'));
    const { code, stderr } = await run(line);
    expect(stderr).toContain('No space left on device');
    expect(code).not.toBe(0);
  },
);

test("a background job's output is readable as it runs, and stored after a few seconds", async () => {
  const { run, tree } = await terminal();
  const release = vi.fn();
  vi.spyOn(tree, 'hold').mockReturnValue({ release, abort() {} });
  const { stdout } = await run('{ echo 1; sleep 1000; } > f & until [ -s f ]; do sleep 0.1; done; cat f');
  expect(stdout).toBe('1\n');
  expect(release).not.toHaveBeenCalled();
  await run('sleep 3.2');
  expect(release).toHaveBeenCalledOnce();
  await run('kill %1; wait');
});

test.each(['sort f > f', 'cat < f > f', 'missing > f', 'cat > f < missing', 'cat > f < $((1/0))'])(
  '%s empties the file, and its content is in the trash',
  async (line) => {
    const { run, tree, volume } = await terminal('echo old > f');
    await run(line);
    expect(tree.readFile('/home/you/f')).toHaveLength(0);
    expect([...volume.trash.contents.values()]).toEqual([new TextEncoder().encode('old\n')]);
    expect(volume.holds.size).toBe(0);
  },
);

test.each([
  ['sort f > f', true],
  ['cat f | sort >f', true],
  ['cat f; : > f', false],
  ['echo f > f', false],
])('at a prompt, %s points to the trash: %s', async (line, warns) => {
  const { run } = await terminal('echo old > f');
  expect((await run(line, {} as KubectlTty)).stderr.includes('trash')).toBe(warns);
});

test('commands read only the files that they name', async () => {
  const { run, tree } = await terminal('mkdir other; echo > other/f; echo a > f');
  const [read, listed] = [vi.spyOn(tree, 'readFile'), vi.spyOn(tree, 'readdir')];
  await run('sed -i s/a/b/ f; cp f g; [ -d other ] && echo * > h; ls');
  expect([...read.mock.calls, ...listed.mock.calls].join()).not.toContain('other');
});

test('completion follows the working directory', async () => {
  const { complete } = await terminal('mkdir -p a/empty; cd a; touch f');
  expect(await complete('cat ')).toEqual(['empty/', 'f']);
  expect(await complete('cat ~/a/')).toEqual(['~/a/empty/', '~/a/f']);
});
