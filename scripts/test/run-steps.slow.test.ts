import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { skipIf } from '../../src/base/lib/testing/skip.ts';
import { identifySources, openCheckpoints } from './checkpoints.ts';
import { type RunOptions, runSteps } from './run-steps.ts';
import type { Step } from './step.ts';

let logs: string;
beforeEach(() => {
  logs = mkdtempSync(join(tmpdir(), 'drydock-runner-'));
});
afterEach(() => rmSync(logs, { recursive: true }));

function fake(file: string, source = '', options: Partial<Step> = {}): Step {
  writeFileSync(join(logs, file), source);
  return { name: file.replace(/\..*/, ''), tiers: ['release'], command: [join(logs, file)], ...options };
}
const run = (steps: Step[], options: Partial<RunOptions> = {}) =>
  runSteps(steps, { logs, jobs: 2, signal: new AbortController().signal, print() {}, ...options });
const logOf = (name: string) => readFileSync(join(logs, name, 'output.log'), 'utf8');
const needs = (program: string) => skipIf(spawnSync(program).error && `${program} is not installed`);
const hang = 'setInterval(() => {}, 1000);';

test('a suite fails by its counts or without them, and its dependants do not run', async () => {
  const results = await run([
    fake('a.ts', 'console.log("FAIL x\\nskip y (no disk)\\n2 passed, 1 failed, 1 skipped")'),
    fake('b.ts'),
    fake('c.mjs', '', { after: ['a'] }),
  ]);
  expect(results).toMatchObject([
    { status: 'FAIL', counts: { passed: 2, failures: ['x'], skips: { 'no disk': 1 } } },
    { status: 'FAIL', error: 'ended without its counts' },
    { status: 'not run', error: 'needs a' },
  ]);
  expect(readFileSync(join(logs, 'summary.txt'), 'utf8')).toMatch(
    /total +\d+ +2 +1 +0 +1\nsteps: 0 passed, 2 failed, 1 skipped\n$/,
  );
});

test.each([
  ['no Firefox', 'release', false, 'skip'],
  ['no Firefox', 'full', true, 'FAIL'],
  ['runs in the release tier', 'full', true, 'skip'],
  ['Docker tests: needs root', 'full', true, 'skip'],
  ['Docker tests: needs root', 'release', true, 'FAIL'],
] as const)('the skip "%s" in the %s tier, strict %s, is a %s', async (reason, tier, strict, status) => {
  expect(await run([fake('a.mjs', '', { tiers: [tier], skip: () => reason })], { strict })).toMatchObject([{ status }]);
});

test('concurrent steps get their own ports and temporary state directories', async () => {
  const source =
    'console.log(JSON.stringify([process.argv[2], process.env.XDG_STATE_HOME, process.env.DRYDOCK_TEST_TIER]))';
  const steps = [fake('a.mjs', source), fake('b.mjs', source)];
  for (const { command } of steps) command.push('{port}');
  await run(steps);
  const [[port, state, tier], other] = ['a', 'b'].map((name) => JSON.parse(logOf(name)));
  expect(Math.abs(port - other[0])).toBeGreaterThan(1);
  expect(state).not.toBe(other[1]);
  expect([existsSync(state), tier]).toEqual([false, 'release']);
});

test('a step that hangs times out', async () => {
  const results = await run([fake('a.mjs', hang)], { timeoutMinutes: 0.005 });
  expect(results).toMatchObject([{ status: 'FAIL', error: 'timed out after 0.005 min' }]);
});

needs('ps').test('an interruption stops detached descendants too, and shows the output', async () => {
  const source = `import { spawn } from 'node:child_process';
    console.log(String(spawn(process.execPath, ['-e', '${hang}'], { detached: true, stdio: 'ignore' }).pid));`;
  const interruption = new AbortController();
  let printed = '';
  const results = run([fake('a.mjs', source), fake('b.mjs')], {
    jobs: 1,
    signal: interruption.signal,
    print(text) {
      printed += text;
    },
  });
  await expect
    .poll(() => logOf('a'))
    .toMatch(/^\d+\n/)
    .finally(() => interruption.abort());
  expect(await results).toMatchObject([{ status: 'FAIL', error: 'interrupted' }, { status: 'not run' }]);
  const pid = logOf('a').trim();
  expect(printed).toContain(`output.log\n${pid}`);
  expect(spawnSync('ps', ['-o', 'stat=', '-p', pid], { encoding: 'utf8' }).stdout.trim()).toMatch(/^(Z.*)?$/);
});

test('a resumed run repeats all but the tests that passed on the same sources', async () => {
  const steps = [
    fake('build.mjs', '', { builds: true }),
    fake('good.mjs'),
    fake('bad.mjs', 'process.exit(1)'),
    fake('skipped.mjs', '', { skip: () => 'no Docker' }),
  ];
  const open = (commit: string, carryOver = false) =>
    openCheckpoints(logs, () => ({ commit, hash: commit }), carryOver);
  const reused = (commit: string) => steps.filter(open(commit).load).map(({ name }) => name);
  await run(steps, { checkpoints: open('old') });
  expect([reused('old'), reused('new')]).toEqual([['good'], []]);
  const carried = await run(steps, { checkpoints: open('new', true) });
  expect(carried.map(({ commit }) => commit)).toEqual(['new', 'old', 'new', 'new']);
  expect(open('old').load(fake('good.mjs', '', { env: { PART: '2' } }))).toBeUndefined();
  writeFileSync(join(logs, 'good', 'result.json'), '{"defin');
  expect(reused('old')).toEqual([]);
});

needs('git').test('each edit of a tracked or untracked file changes the identity of the sources', () => {
  const git = (line: string) => execFileSync('git', line.split(' '), { cwd: logs, stdio: 'pipe' });
  writeFileSync(join(logs, 'tracked'), '0');
  git('init');
  git('add tracked');
  git('-c user.name=test -c user.email=test@example.com commit --no-gpg-sign -m first');
  const clean = identifySources(logs);
  expect(identifySources(logs)).toEqual(clean);
  const edits = ['untracked', 'untracked', 'tracked', 'tracked'].map((file, i) => {
    writeFileSync(join(logs, file), `\0${i}`);
    return identifySources(logs);
  });
  expect(new Set([clean, ...edits].map(({ hash }) => hash)).size).toBe(5);
  expect(edits.map(({ commit }) => commit)).toEqual(Array(4).fill(`${clean.commit}+`));
});
