import { expect, test } from 'vitest';
import { seededRandom } from '../../../base/env/random.ts';
import type { CommandContext } from './context.ts';
import { simulate } from './simulate.ts';

const context: CommandContext = {
  envs: { NAME: 'web', EMPTY: '', SPACED: ' a  b ', STAR: '*' },
  hostname: 'pod-1',
  isBusyBox: true,
  random: seededRandom(1),
  now: () => Date.UTC(2026, 0, 2, 3, 4, 5),
  files: {
    resolve: (path) => path,
    read(path) {
      if (path === '/etc/app/key' || path === '/data/f') return 'value\n';
      return path.startsWith('/etc/app/') ? null : undefined;
    },
    isKnownDirectory: (path) => path === '/data',
    mayMatch: (pattern) => pattern === '*',
    canWrite: (path) => /^\/(data|tmp)\//.test(path),
    mayWrite: (path) => /^\/(app|root)\//.test(path),
    canMakeDirectory: (path) => path.startsWith('/data/'),
  },
};

/** Summarizes the command's output, effects and exit code ("runs" if it keeps running). */
function run(...argv: string[]): string {
  return runWith({}, argv);
}

function runWith(overrides: Partial<CommandContext>, argv: string[]): string {
  const simulation = simulate(argv, { ...context, ...overrides });
  let out = '';
  for (let i = 0; i < 20; i++) {
    const step = simulation.next();
    if (step.done) return `${out}=> ${step.value.ok ? step.value.exitCode : 'runs'}`;
    const effect = step.value;
    if ('write' in effect) out += `${effect.stream === 'stderr' ? '!' : ''}${effect.write.replaceAll('\n', '|')} `;
    else if ('file' in effect) out += `${effect.file}${effect.append ? '+' : ''}=${effect.content.trim()} `;
    else if ('sleepMilliseconds' in effect) out += `sleep(${effect.sleepMilliseconds / 1000}) `;
    else if ('directory' in effect) out += `mkdir(${effect.directory}) `;
    else out += 'trap ';
  }
  return `${out}...`;
}

const sh = (script: string) => run('sh', '-c', script);

test.each([
  [['true'], '=> 0'],
  [['/bin/false'], '=> 1'],
  [['sleep', '5'], 'sleep(5) => 0'],
  [['sleep', '1m', '5'], 'sleep(65) => 0'],
  [['sleep', 'soon'], "!sleep: invalid number 'soon'| => 1"],
  [['echo', '-n', 'a', 'b'], 'a b => 0'],
  [['hostname'], 'pod-1| => 0'],
  [['printenv', 'NAME'], 'web| => 0'],
  [['printenv', 'NONE'], '=> 1'],
  [['cat', '/etc/app/key'], 'value| => 0'],
  [['cat', '/etc/passwd'], '=> runs'],
  [['cat', '/etc/app/none'], "!cat: can't open '/etc/app/none': No such file or directory| => 1"],
  [['nginx', '-g', 'daemon off;'], '=> runs'],
  [['exit', '1'], '!exec: "exit": executable file not found in $PATH| => 128'],
  [['bash', '-c', 'exit -1'], '=> 255'],
  [['sh', '-exc', 'echo a; false'], '!sh: a hollow node omits the trace of -x| a| => 1'],
  [['sh'], '=> 0'],
  [['bash', '-imp', '-c', 'echo a'], 'a| => 0'],
  [['sh', '-vc', 'echo a'], '!sh: a hollow node omits the input lines that -v prints| a| => 0'],
  [['sh', '-fc', 'echo $STAR'], '*| => 0'],
  [['bash', '-c', 'exit +3'], '=> 3'],
  [['dash', '-c', 'exit " -1" 2>/dev/null'], '=> 2'],
  [['sh', '-c', "trap '' term"], 'trap => 0'],
  [['/app/hostname'], '=> runs'],
  [['sleep', '-1'], "!sleep: invalid number '-1'| => 1"],
  [['sh', '-c', '-e', '--', 'exit 3', '-x'], '=> 3'],
  [['sh', '-n', '-c', 'exit 3'], '=> runs'],
  [['sh', '-ec', 'false ||\n echo a\nfalse &&\n echo b\necho c'], 'a| c| => 0'],
  [['sh', '-e', '-c', 'false && true; false || echo a; false; echo b'], 'a| => 1'],
])('%j', (argv, wanted) => {
  expect(run(...argv)).toBe(wanted);
});

test.each([
  ['exit 1', '=> 1'],
  ['exit 300', '=> 44'],
  ['echo a; echo b >&2', 'a| !b| => 0'],
  ['false && echo no || echo yes', 'yes| => 0'],
  ['false; true', '=> 0'],
  ['true && exit 3; echo never', '=> 3'],
  [`echo "$NAME is '$HOSTNAME'" '$NAME' \${NAME}!`, "web is 'pod-1' $NAME web!| => 0"],
  ['echo $(hostname) "$(cat /etc/app/key)"', 'pod-1 value| => 0'],
  ['echo x > /tmp/f; echo y >> /tmp/f; echo z > /dev/null', '/tmp/f=x /tmp/f+=y => 0'],
  ['mkdir -p /data/a && echo x | tee /data/a/f /dev/stderr', 'mkdir(/data/a) /data/a/f=x !x| x| => 0'],
  ['echo x | tee -a /data/f > /dev/null', '/data/f+=x => 0'],
  ['exit 3 | tee; echo next', 'next| => 0'],
  [String.raw`printf '%s: 100%%\n%s' "$NAME"`, 'web: 100%| => 0'],
  ['# comment\necho a # more\n', 'a| => 0'],
  ["trap '' TERM; sleep 9", 'trap sleep(9) => 0'],
  ['date', 'Fri Jan  2 03:04:05 UTC 2026| => 0'],
  ['echo start; ./server', 'start| => runs'],
  ['while true; do echo tick; sleep 1; done', `${'tick| sleep(1) '.repeat(10)}...`],
  ['while true; do echo once; done', 'once| => runs'],
])('sh -c %j', (script, wanted) => {
  expect(sh(script)).toBe(wanted);
});

// The expected values are those of BusyBox's sh.
test.each([
  ['echo x | tee /tmp/f', '/tmp/f=x x| => 0'],
  ['echo x | tee /data/f -a', '/data/f+=x x| => 0'],
  ['echo x | /usr/bin/tee /dev/null', 'x| => 0'],
  ['echo x | tee /dev/stdout | tee /data/f >/dev/null', '/data/f=x\nx => 0'],
  ['echo x >&2 | tee /data/f', '!x| /data/f= => 0'],
  ['false | tee /data/f', '/data/f= => 0'],
  [': > /data/f', '/data/f= => 0'],
  ['echo $(cat /data/f) 2 > /data/f', '/data/f=value 2 => 0'],
  ['cat /etc/app/none 2>/dev/null', '=> 1'],
  ['echo a 2>&1 >&2', 'a| => 0'],
  ['exit -1; echo a', '!sh: exit: line 0: Illegal number: -1| => 2'],
  ["trap '' TERM KILL EXIT 2", 'trap => 0'],
  ["trap '' SIGTERM SIGCHLD WINCH int ERR", 'trap => 0'],
  ['exit soon; echo a', '!sh: exit: line 0: Illegal number: soon| => 2'],
  ['cat /data/ /data/f', '!cat: read error: Is a directory| value| => 1'],
  ['echo takes ~5s or ~0.5s', 'takes ~5s or ~0.5s| => 0'],
  ['echo $(echo "ready?")', 'ready?| => 0'],
  ['false; exit', '=> 1'],
  [`echo x\${SPACED}y $EMPTY "$SPACED"`, 'x a b y  a  b | => 0'],
  ['echo `echo a` $(echo ")"; echo b >&2)', '!b| a )| => 0'],
  ['echo -e "a\\nb"', 'a|b| => 0'],
  ['echo $constructor', '| => 0'],
  ['echo -e "\\0303\\0251\\cb"; echo -E "a\\n"', 'é a\\n| => 0'],
  ['sync -f /data/f', '=> 0'],
  ['sync /etc/app/none 2>/dev/null', '=> 1'],
  ['printenv RANDOM', '=> 1'],
  ['sleep .01', 'sleep(0.01) => 0'],
])('matches a real shell: %j', (script, wanted) => {
  expect(sh(script)).toBe(wanted);
});

test.each([
  ['a | b', 'a pipe'],
  ['echo a | cat', 'a pipe'],
  ['echo a | tee -i /data/f', '"-i"'],
  ['tee f', 'without a pipe'],
  ['echo a | tee /dev/stdout > /data/f', 'reopening'],
  ['echo a | tee /data/f > /data/f', 'twice'],
  ['cat /data/f | tee /data/f', 'reading and writing'],
  ['mkdir -p $EMPTY', '"mkdir"'],
  ['printf %s $(echo a b)', 'more arguments'],
  ['mkdir /data/a', '"mkdir"'],
  ['mkdir -p "$EMPTY"', 'creating the directory'],
  ['echo a | tee /etc/app/key', 'writing to "/etc/app/key"'],
  ['echo a > /etc/app/key', 'writing to "/etc/app/key"'],
  ['printf %5d 1', '%5d'],
  ['printf %s a b', 'more arguments'],
  ['sleep 5 &', 'background job'],
  ['echo a; if true; then echo x; fi', '"if"'],
  ['echo "open', 'unexpected EOF'],
  ['echo a;; echo b', 'syntax error'],
  ['echo a; echo $(fi)', 'invalid command substitution'],
  ['for i in 1 2; do echo $i; done', '"for"'],
  ['cat < /x', '"<"'],
  ['X=1 echo', 'assignment'],
  ['while false; do echo x; done', 'condition'],
  ['(echo a)', 'subshell'],
  ['echo a | tee /app/f', 'writing to "/app/f"'],
  ['date +%s', '"date"'],
  ['echo ~nobody', 'tilde'],
  ['echo $STAR', 'wildcard'],
  ['$(false)', 'command substitution'],
  ['/app/bin/server', 'the command "/app/bin/server"'],
])('declines %j before any effect, naming %s', (script, construct) => {
  const { value } = simulate(['sh', '-c', script], context).next();
  expect(value).toEqual({ ok: false, construct: expect.stringContaining(construct) });
});

test.each([
  ['echo $HOME; echo ~/a ~/"b"', '$HOME', '/root| /root/a /root/b|'],
  ['echo $(printenv HOME 2>&1) > /data/f 2>&1', '$HOME', '/data/f=/root'],
  [': $PATH 2>/dev/null; echo a', '$PATH', 'a|'],
  ['echo a$RANDOM', '$RANDOM', 'a|'],
  ['echo a$NGINX_VERSION', '$NGINX_VERSION', 'a|'],
  ['echo -e "a\\nb"; /bin/echo "a\\n"', '"echo"', '-e a|b| a\\n|'],
  ['/usr/local/bin/echo a', '"/usr/local/bin/echo"', 'a|'],
  ['sync /tmp/f && echo a', '"/tmp/f"', 'a|'],
  ['echo a > /app/f 2>&1', '"/app"', '/app/f=a'],
])('approximates %j with one notice about %s', (script, subject, wanted) => {
  const [notice, ...output] = runWith({ isBusyBox: false }, ['sh', '-euc', script]).split('| ');
  expect(notice).toMatch(/^!sh: a hollow node /);
  expect(notice).toContain(subject);
  expect(output.join('| ')).toBe(`${wanted} => 0`);
});

test('$RANDOM follows the seed, also in a substitution with -e', () => {
  const draw = (seed: number) => runWith({ random: seededRandom(seed) }, ['sh', '-ec', 'echo $RANDOM $(echo $RANDOM)']);
  expect(draw(1)).toMatch(/^\d{1,5} \d{1,5}\| => 0$/);
  expect(draw(1)).toBe(draw(1));
  expect(draw(1)).not.toBe(draw(2));
});

test.each([
  { zone: 'JST-9', isBusyBox: true, time: '12:04:05 JST', hasNotice: false },
  { zone: 'Asia/Kolkata', isBusyBox: true, time: '03:04:05 UTC', hasNotice: true },
  { zone: 'Asia/Kolkata', isBusyBox: false, time: '08:34:05 +0530', hasNotice: true },
  { zone: 'Moon/Base', isBusyBox: false, time: '03:04:05 UTC', hasNotice: true },
])('date in $zone prints $time', ({ zone, isBusyBox, time, hasNotice }) => {
  const output = runWith({ envs: { TZ: zone }, isBusyBox }, ['date']);
  expect(output).toContain(`Fri Jan  2 ${time} 2026| => 0`);
  expect(output.includes(`TZ=${zone}`)).toBe(hasNotice);
});
