import { expect, test } from 'vitest';
import { ScaledClock } from '../../base/env/scaled-clock.ts';
import { memoryFiles } from '../../base/files/memory-files.ts';
import { createKubeconfig } from '../../tools/kubectl/kubeconfig.ts';
import type { ShellIo } from '../command.ts';
import { Shell } from '../shell.ts';
import { collector } from './streams.ts';

function terminal() {
  const shell = new Shell();
  const files = memoryFiles();
  return async (line: string, options: Partial<ShellIo> = {}) => {
    const output = collector();
    await shell.run(line, {
      fetch: () => Promise.reject(new Error('no cluster')),
      stdout: output.write,
      stderr: output.write,
      files,
      clock: new ScaledClock(),
      config: createKubeconfig(),
      ...options,
    });
    return output.text();
  };
}

test.each([
  ['kept=$(yes)', 'command substitution: output exceeds'],
  ['cat <(seq 99999999999)', 'command substitution: output exceeds'],
  ['kept=no yes > f', 'f: File too large'],
  ['while :; do cat; done < /dev/zero > f', 'f: File too large'],
  ['echo > f; while cat f | cat >> f; do :; done', 'f: File too large'],
  ['yes $(printf %09999d 0) | sort', 'No space left on device'],
  ['yes | kubectl apply -f -', 'input exceeds'],
  ['watch yes', 'watch: output exceeds'],
  ['read x < /dev/zero', 'read: input exceeds'],
  ['grep -a a /dev/zero', 'grep: memory exhausted'],
  [
    '{ trap ": > f" EXIT; while printf %9999999s; do :; done; } | { until [ -f f ]; do sleep 0.1; done; read x; }',
    'unread input exceeds',
  ],
  ['x=a; while :; do x=$x$x; done', '16 MiB'],
  ['x=a; while :; do x+=$x; done', '16 MiB'],
  [`x=aa; while :; do x=\${x//a/$x}; done`, '16 MiB'],
  ['printf %999999999s a', '16 MiB'],
  [`a=(1); while :; do a+=("\${a[@]}"); done`, '100000 words'],
  ['set a; while :; do set "$@" "$@"; done', '100000 words'],
  ['echo {1..9999}{1..9999}', '100000 words'],
  ['echo {1..100001}', '100000 words'],
  ['echo "bash f; bash f" > f; . f', 'maximum nesting level'],
  [`x='eval "$x"'; eval "$x"`, 'maximum nesting level'],
  ['alias a=b b=a; a', 'a: command not found'],
  ...[
    'declare v$((i++))=$x',
    'a+=("$x")',
    'declare -A m; m[$((i++))]=$x',
    'alias "a$((i++))=$x"',
    'eval "f$((i++))() { : $x; }"',
    'f() { local y=$x; f; }; f',
    'f() { f "$x"; }; f',
    'f() { y=$x f; }; f',
    'f() (y=$x; f); f; break',
  ].map((line) => [`printf -v x %01000000d; while :; do ${line}; done`, '128 MiB']),
  ['printf -v x %09999d; [[ $x == *!(*0)1 ]]', 'pattern matching exceeds'],
  [`printf -v x %0999999d; : \${x//0*1}`, 'pattern matching exceeds'],
  [`printf -v x %099d; r='(0*)*\\1x'; [[ $x =~ $r ]]`, 'regular expression exceeds'],
  ['printf -v x %0999999d; [[ $x =~ (0?){999}1 ]]', 'regular expression exceeds'],
  ['for i in {1..60}; do declare v$i=v$((i-1))+v$((i-1)); done; ((v60))', 'arithmetic exceeds'],
  ['mkdir {1..99}; echo */../*/../*/../*', 'pathname expansion exceeds'],
  ['f() { (f); (f); }; f', 'maximum function nesting level'],
  ['f() { f | f; }; f', 'fork: Resource temporarily unavailable'],
  ['f() { f | f & wait $!; }; f', 'fork: Resource temporarily unavailable'],
])('%s fails with one message, and the shell still works', { timeout: 120_000 }, async (line, message) => {
  const run = terminal();
  expect((await run(`kept=yes; ${line}`)).trim().split('\n')).toEqual([expect.stringContaining(message)]);
  expect(await run('echo $(echo $kept)')).toBe('yes\n');
});

test.each([
  ['seq 10000 | sort -n | uniq | wc -l', '10000'],
  ['printf -v x %0200d; : > $x; echo *0*0*0*0*0*0*0*1', '*0*0*0*0*0*0*0*1'],
  ['printf -v x %0200d; [[ $x == +(+(0))1 || $x =~ (0+)+1 ]]; echo $?', '1'],
  [`r='^(a+)b\\1$'; [[ aabaa =~ $r ]]; echo $?`, '0'],
  ['printf -v x %09000000d; f() { local y=$1; }; for i in {1..20}; do f "$x"; (z=$x); done; echo freed', 'freed'],
  ['seq 99999999999 | head -1', '1'],
  ['head -c 20M /dev/zero > f; cat f | wc -c', '20971520'],
  ['timeout 0.05 cat < /dev/zero > /dev/null; echo $?', '124'],
  [`timeout 0.05 bash -c "trap 'while :; do :; done' ERR; false"; echo $?`, '124'],
])('%s prints %s', async (line, output) => {
  expect(await terminal()(line)).toBe(`${output}\n`);
});

test("a hangup ends only its own line's jobs, and that line leaves no traps", async () => {
  const run = terminal();
  const hangup = new AbortController();
  await run('trap "echo mine" INT; sleep 1000 &');
  await run('x=1; trap "echo theirs" INT ERR; (trap "sleep 1000" EXIT; sleep 1000) & disown', {
    hangup: hangup.signal,
  });
  hangup.abort();
  expect(await run('wait $!; echo $x; trap; jobs -p; kill %1')).toBe("1\ntrap -- 'echo mine' SIGINT\n4243\n");
});

test('~/.bashrc is read once by a terminal, and not by other shells', async () => {
  const files = memoryFiles({
    '.bashrc': `[ -z "$PS1" ] && return
case $- in *i*) ;; *) return;; esac
shopt -s histappend checkwinsize
alias k=kubectl
source <(kubectl completion bash)
complete -o default -F __start_kubectl k
export do="--dry-run=client -o yaml"
echo read`,
  });
  const run = terminal();
  const io = { files, readsBashrc: true };
  expect(await run('alias; echo $do', io)).toBe("read\nalias k='kubectl'\n--dry-run=client -o yaml\n");
  expect(await run('bash -c :', io)).toBe('');
  expect(await terminal()('echo $do', { files })).toBe('\n');
});

test.each([
  ['if then', 'syntax error'],
  ['exit', 'exited early'],
  ['set -e; false', 'exited early'],
  ['. ~/.bashrc', 'maximum nesting level'],
  ['while :; do :; done', 'stopped after 10 seconds'],
  ['(trap "sleep 1d" EXIT; sleep 1d)', 'stopped after 10 seconds'],
  ['trap "sleep 1d" INT', 'not supported'],
  ['read x; exec bash; echo done; exec &> /dev/null', 'done'],
])('a terminal works after a ~/.bashrc with %s', async (text, message) => {
  const real = new ScaledClock();
  const clock: ShellIo['clock'] = {
    now: () => real.now(),
    after: (ms, callback) => real.after(message.startsWith('stopped') ? ms / 100 : ms, callback),
  };
  const output = await terminal()('echo works', { files: memoryFiles({ '.bashrc': text }), readsBashrc: true, clock });
  expect(output).toContain(message);
  expect(output).toMatch(/works\n$/);
});
