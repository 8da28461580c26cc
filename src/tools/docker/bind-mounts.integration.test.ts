// Every kind of change to a bind mount, made on either side, shows on the other at once.

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type AddonCluster, startAddonCluster } from '../../../test/integration/support/index.ts';
import { shellQuote } from '../../base/lib/shell-quote.ts';
import { skipIf } from '../../base/lib/testing/skip.ts';
import { noImage } from '../../nodes/machine/testing/image.ts';

/** Each case starts with the file `f` and the directory `d`, which holds `g`. `check` prints `result` afterwards. */
const changes = [
  { name: 'content', change: 'echo longer > f', check: 'cat f; stat -c %s f', result: 'longer 7' },
  { name: "a file's mode", change: 'chmod 755 f', check: 'test -x f && echo yes', result: 'yes' },
  { name: "a directory's mode", change: 'chmod 700 d', check: 'stat -c %a d', result: '700' },
  { name: 'a renamed file', change: 'mv f e', check: 'cat e; echo new > f; cat e f', result: 'old old new' },
  { name: 'a renamed directory', change: 'mv d e', check: 'mkdir d; ls d; cat e/g', result: 'inner' },
  { name: 'a deleted file', change: 'rm f', check: 'cat f 2>/dev/null; echo new > f; cat f', result: 'new' },
  { name: 'a deleted directory', change: 'rm -r d', check: 'ls; mkdir d; ls -A d', result: 'f' },
  { name: 'a replaced file', change: 'echo new > n; mv n f', check: 'cat f', result: 'new' },
  { name: 'a file replaced by a folder', change: 'rm f; mkdir f; echo in > f/x', check: 'cat f/x', result: 'in' },
  { name: 'a folder replaced by a file', change: 'rm -r d; echo flat > d', check: 'cat d', result: 'flat' },
  { name: 'a file replaced by a link', change: 'rm f; ln -s d/g f', check: 'cat f', result: 'inner' },
];

/** The kernel looks a file up again each time, unless it is in use or its mount is cached. */
const situations = [
  { name: 'files that are not in use', base: 'idle', use: 'true' },
  { name: 'files that are in use', base: 'busy', use: 'exec 3<f 4<d/g; cd d; sleep 600 >/dev/null 2>&1 &' },
  { name: 'node_modules', base: 'node_modules', use: 'cat f d/g' },
];

const words = (text: string) => text.trim().split(/\s+/).join(' ');

skipIf(noImage).describe('bind mounts', { timeout: 120_000 }, () => {
  let cluster: AddonCluster;
  const ok = (line: string) => cluster.ok(line);
  const inTerminal = (directory: string, script: string) => ok(`(cd ~/app/${directory}; ${script})`);
  const inContainer = (directory: string, script: string) =>
    ok(`docker exec -w /app/${directory} box sh -c ${shellQuote(script)}`);

  beforeAll(async () => {
    cluster = await startAddonCluster({ addons: [], nodes: 'linux' });
    await ok('mkdir -p app/node_modules; docker run -d --name box -u 1000 -v ./app:/app busybox sleep 6000');
  }, 400_000);
  afterAll(() => cluster?.stop());

  describe.each(situations)('$name', ({ base, use }) => {
    async function prepare(name: string): Promise<string> {
      const directory = `${base}/${name}`;
      await ok(`mkdir -p app/${directory}/d`);
      await inTerminal(directory, 'echo old > f; echo inner > d/g');
      await inContainer(directory, use);
      return directory;
    }

    test.each(changes.map((each, index) => ({ ...each, index })))('$name', async ({ change, check, result, index }) => {
      const inward = await prepare(`in-${index}`);
      await inTerminal(inward, change);
      expect(words(await inContainer(inward, check))).toBe(result);

      const outward = await prepare(`out-${index}`);
      await inContainer(outward, change);
      expect(words(await inTerminal(outward, check))).toBe(result);
    });
  });

  test('nginx follows the mode of the mounted directory and of a mounted file', async () => {
    await ok('mkdir pages; echo hi > pages/index.html; echo one > one.html; touch pages/one.html; chmod 750 pages');
    const root = '/usr/share/nginx/html';
    await ok(`docker run -d -p 9999:80 -v ./pages:${root} -v ./one.html:${root}/one.html nginx`);
    const statusAfter = async (change: string, path = '') =>
      (await cluster.sh(`${change}; curl -so /dev/null -w '%{http_code}' localhost:9999/${path}`)).stdout;

    await expect.poll(() => statusAfter('true'), { timeout: 60_000 }).toBe('403');
    expect(await statusAfter('chmod 755 pages')).toBe('200');
    expect(await statusAfter('chmod 600 one.html', 'one.html')).toBe('403');
    expect(await statusAfter('chmod 644 one.html', 'one.html')).toBe('200');
    expect(await statusAfter('chmod 700 pages')).toBe('403');
    expect(await statusAfter('rm -r pages; mkdir pages; echo back > pages/index.html')).toBe('200');
  });

  test('a log that is open follows a rename, and can be written after its deletion', async () => {
    await ok('mkdir app/logs');
    const writer = 'exec 3>>log; while read line; do echo $line >&3 && echo $line >> written; done <>/tmp/lines';
    await inContainer('logs', `mkfifo /tmp/lines; (${writer}) >/dev/null 2>&1 &`);
    const write = async (line: string) => {
      await inContainer('logs', `echo ${line} > /tmp/lines`);
      await expect.poll(() => inTerminal('logs', 'cat written || true')).toContain(line);
    };

    await write('first');
    await inTerminal('logs', 'mv log log.1');
    await write('second');
    expect(await inTerminal('logs', 'cat log.1; rm log.1')).toBe('first\nsecond\n');
    await write('third');
    expect(await inContainer('logs', 'ls')).toBe('written\n');
  });
});
