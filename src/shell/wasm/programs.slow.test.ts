import { strToU8, zipSync } from 'fflate';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import * as crypto from '../../base/env/crypto.ts';
import { ScaledClock } from '../../base/env/scaled-clock.ts';
import { Simulation } from '../../base/env/simulated/simulation.ts';
import { FileTree } from '../../base/files/file-tree.ts';
import { shellFilesOf } from '../../base/files/shell-files.ts';
import { createKubeconfig } from '../../tools/kubectl/kubeconfig.ts';
import type { ShellIo } from '../command.ts';
import { collector } from '../interpreter/streams.ts';
import { Shell } from '../shell.ts';

function terminal(capacity = 1e8) {
  const tree = new FileTree({ capacity });
  const shell = new Shell();
  const io = {
    fetch: () => Promise.reject(new Error('no cluster')),
    files: shellFilesOf(tree),
    clock: new ScaledClock(),
    config: createKubeconfig(),
  };
  async function run(line: string, options: Partial<ShellIo> = {}) {
    const output = collector();
    await shell.run(line, { ...io, stdout: output.write, stderr: output.write, ...options });
    return output.text().trimEnd();
  }
  return { tree, run };
}

const cases: Record<string, [script: string, output: string][]> = {
  programs: [
    [`echo wéb | sed 's/.*/\\U&/'`, 'WÉB'],
    [`echo a=1 | grep -oP '(?<==)\\d'`, '1'],
    ['touch web; echo web-1 | egrep web', 'web-1'],
    [`date -d '2026-12-30 +7 days' +%F`, '2027-01-06'],
    [
      'export TZ=Asia/Tokyo; date -d @0 +%R%Z; printf "%(%R)T " 0; find . -exec printenv TZ \\;',
      '09:00JST\n09:00 Asia/Tokyo',
    ],
    ['for d in Jan Jul; do TZ=Australia/Sydney date -d "1 $d" +%z; done', '+1100\n+1000'],
    ['for t in 06:59 07:00; do TZ=America/New_York date -d "2026-03-08 $t UTC" +%R; done', '01:59\n03:00'],
    ['TZ=Asia/Tokio date +%z', 'warning: unknown time zone Asia/Tokio; using UTC.\n+0000'],
    [`echo 'nginx:$TAG' | TAG=1.27 envsubst`, 'nginx:1.27'],
    [`echo 'scale=1; 7/2' | bc | xxd -p`, '332e350a'],
    ['echo a > a; echo b > b; cmp a b; LC_ALL=C cmp a b', 'a b differ: byte 1, line 1\na b differ: char 1, line 1'],
    ['id; uname -n', 'uid=1000(you) gid=1000(you) groups=1000(you)\ndrydock'],
    ['hostname -I; hostname --short; hostname -A', '127.0.1.1\ndrydock\ndrydock'],
    ['echo echo hi > p; sudo install -o root -g root -m 0755 p /usr/local/bin/kubectl-p; kubectl p', 'hi'],
    ['echo a > jq; install jq /usr/bin; cat /usr/bin/jq', 'a'],
    ['id root', 'uid=0(root) gid=0(root) groups=0(root)'],
    ['{ uuidgen; uuidgen; mktemp; mktemp; } | sort -u | wc -l', '4'],
  ],
  files: [
    ['echo old > f; chmod 750 f; sed -i.bak s/old/new/ f; cat f f.bak; stat -c %a f', 'new\nold\n750'],
    ['echo 1 > f; ln -s f l; sed -i s/1/2/ l; cat f l', '1\n2'],
    ['mkdir -p a/b; touch -d 2020-02-02 a/b/f; cp -a a c; diff -r a c; date -r c/b/f +%F', '2020-02-02'],
    ['touch f; mv f no/; ls', "mv: cannot move 'f' to 'no/': Not a directory\nf"],
    ['touch f; mv f ""', "mv: cannot move 'f' to '': No such file or directory"],
    ['mkdir d; touch d/f; cp d "" -r; ls', "cp: cannot copy 'd' to '': No such file or directory\nd"],
    [
      'mkdir d; touch d/f; for c in "rm -rf" "chmod -R 0" "mv d/f" "ln d/f"; do $c "" 2>&-; done; ls . d/f',
      'd/f\n\n.:\nd',
    ],
    ['seq 3 > f; sort -r f -o f; gzip f; ls; zcat f.gz', 'f.gz\n3\n2\n1'],
    ['echo abc > f; printf X | dd of=f bs=1 seek=1 conv=notrunc status=none; cat f', 'aXc'],
    ['for i in 1 2 3; do echo $i | tee -a f > /dev/null & done; wait; sort f', '1\n2\n3'],
    ['mkdir d; touch d/{1..500}; ls d | wc -l; rm -r d; ls', '500'],
    ['rm -f ~', "rm: cannot remove '/home/you': Is a directory"],
    ['ln -s ~ /tmp/l; rm -rf /tmp/l/', "rm: it is dangerous to operate recursively on '/tmp/l/'"],
    [`echo 1 | tee a.txt > f; sed -i '' a.txt f; cat f`, '1'],
  ],
  streams: [
    ['yes | sed s/y/n/ | head -1', 'n'],
    ['seq 3 > f; wc < f; { head -1; tac; } < f | head -2', '3 3 6\n1\n3'],
    ['cat /dev/urandom | head -c 4 | wc -c', '4'],
    [`seq 2 | while read n; do awk "BEGIN {print $n}"; done`, '1\n2'],
    ['echo abc | { head -c 1 > /dev/null; cat /dev/stdin; }', 'bc'],
    ['paste <(echo a) /dev/fd/3 3<<< b | tee >(tr a-z A-Z) > /dev/null', 'A\tB'],
    ['{ echo a; until [ -e f ]; do sleep 0.01; done; } | grep a | cut -c1 | awk 1 | { head -1; touch f; }', 'a'],
    ['echo 1 > f; tail -f -s 0.01 f | { read; echo 2 >> f; head -1; }', '2'],
    ['{ echo a; sleep 999; } | tee f > /dev/null & until [ -s f ]; do sleep 0.1; done; kill %1; wait; cat f', 'a'],
  ],
  processes: [
    [
      `seq 2 | awk '{print | "sort -r"} END {close("sort -r"); "echo x" | getline; print $0 system("exit 3")}'`,
      '2\n1\nx3',
    ],
    ['mkdir d; touch d/f; find . -type f -execdir pwd \\;', '/home/you/d'],
    ['echo a b | xargs -n1 -P2 kubectl create ns --dry-run=client -o name | sort', 'namespace/a\nnamespace/b'],
    [
      'mkdir a; seq 99999 > a/f; ln -s f a/l; chmod 750 a; tar czf t a; rm -r a; tar xf t; tail -1 a/l; stat -c %a a',
      '99999\n750',
    ],
    ['echo 999 | timeout 0.1 xargs sleep; echo $?', '124'],
    ['for i in {1..80}; do { sleep 0.2; echo; } | cat | cat >> f & done; wait; wc -l < f', '80'],
  ],
};

describe.each(Object.entries(cases))('%s', (_, list) => {
  test.each(list)('%s', async (script, output) => expect(await terminal().run(script)).toBe(output));
});

test('programs see the terminal and its width', async () => {
  const tty = { columns: 6, rows: 24, onResize: () => () => {} };
  expect(await terminal().run('touch a b c d; ls; ls a b | cat', { tty })).toBe('a  c\nb  d\na\nb');
});

test('commands are files that are never stored, and a stored file replaces one', async () => {
  const { tree, run } = terminal();
  expect(await run('chmod +x /usr/bin/jq; stat -c %A /usr/bin/hel?')).toBe('-rwxr-xr-x');
  expect(tree.readdir('/usr/bin')).toEqual([]);
  expect(await run('echo a > /usr/bin/jq; cp /usr/bin/[jy]q; cat /usr/bin/yq')).toBe('a');
});

test('unzip extracts an archive, and refuses a truncated one', async () => {
  const { run } = terminal();
  const zip = zipSync({
    'app/wéb.yaml': [strToU8('kind: Pod\n'.repeat(9999)), { os: 3, attrs: 0o100644 << 16 }],
    'app/run.sh': [strToU8('echo ran'), { level: 0, os: 3, attrs: 0o100755 << 16 }],
  });
  await run(`base64 -d <<< ${Buffer.from(zip).toString('base64')} > a.zip`);
  expect(await run('unzip -q a.zip -d out && out/app/run.sh && uniq -c out/app/wéb.yaml')).toBe(
    'ran\n   9999 kind: Pod',
  );
  expect(await run('truncate -s 100 a.zip; unzip a.zip; echo $?')).toMatch(/signature not found.*\n9$/s);
});

test.each([`echo a | sed -n 'w /dev/stderr\n:a;ba'`, `awk 'BEGIN {print > "/dev/stderr"; while (1);}'`])(
  'Ctrl-C ends a loop without system calls: %s',
  async (line) => {
    // An earlier test file may have run a simulation in this thread.
    const simulated = vi.spyOn(crypto, 'isCryptoOrdered').mockReturnValue(false);
    onTestFinished(() => simulated.mockRestore());
    const { run } = terminal();
    const interrupt = new AbortController();
    await run(line, { signal: interrupt.signal, stderr: () => void setTimeout(() => interrupt.abort(), 20) });
    expect(await run('echo $? | sed p')).toBe('130\n130');
  },
);

test('temporary files never reach the file system', async () => {
  const { tree, run } = terminal();
  await run('seq 20000 > f');
  const changed = new Set<string>();
  tree.subscribe((paths) => paths.map((path) => changed.add(path)));
  expect(await run('sed -i 1d f; sort -n -S 100K f | tac | tail -1')).toBe('2');
  expect([...changed]).toEqual(['/home/you/f']);
  expect(tree.trash.list()).toHaveLength(1);
});

test.each([`sed -i '$e echo >&2; sleep 999' f`, 'timeout 0.01 dd if=/dev/zero of=f bs=1'])(
  'interrupting %s keeps the old content',
  async (line) => {
    const { run } = terminal();
    const interrupt = new AbortController();
    await run(`seq 20000 > f; ${line}`, { signal: interrupt.signal, stderr: () => interrupt.abort() });
    expect(await run('ls -A; tail -1 f')).toBe('f\n20000');
  },
);

test.each(['gzip f', 'tar czf t f', 'cp /dev/zero f'])('%s loses nothing without space', async (line) => {
  const { run } = terminal(100_000);
  expect(await run(`head -c 60000 /dev/urandom > f; ${line} || echo failed`)).toMatch(
    /No space left on device.*failed/s,
  );
  expect(await run('wc -c *')).toBe('60000 f');
});

test('a module that failed to load is requested again', async () => {
  const { run } = terminal();
  vi.spyOn(WebAssembly, 'compile').mockRejectedValueOnce(new Error('damaged'));
  expect(await run('hexdump /dev/null')).toBe('hexdump: the program could not be loaded: damaged');
  vi.restoreAllMocks();
  expect(await run('hexdump /dev/null')).toBe('');
});

test('simulations are reproducible, and programs take no virtual time', async () => {
  function simulate() {
    const simulation = new Simulation({ seed: 1 });
    const script = 'date +%s%3N; shuf -i 1-99999 -n 1; uuidgen; date +%s%3N';
    return simulation.finish(terminal().run(script, { clock: simulation.env('shell').clock }));
  }
  const output = await simulate();
  expect(output).toMatch(/^(\d+)\n\d+\n[-\w]{36}\n\1$/);
  expect(await simulate()).toBe(output);
});
