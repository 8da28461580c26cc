import { expect, test } from 'vitest';
import { skipIf } from '../../src/base/lib/testing/skip.ts';
import { limitToChanges } from './changed.ts';
import { coreFiles } from './core.ts';
import { readDurations } from './durations.ts';
import { commitNumber } from './git.ts';
import { parseOptions } from './options.ts';
import { shardsOf } from './part.ts';
import { type Plan, planRun } from './plan.ts';
import { fullTierFiles } from './test-files.ts';
import { releasedCommits } from './upgrade-step.ts';

const plan = async (line: string, previousSeed?: number) => planRun(parseOptions(line.split(' ')), previousSeed);
const inClone = skipIf(commitNumber() === 0 && 'not applicable: not a Git clone');
const namesOf = ({ steps }: Pick<Plan, 'steps'>) => steps.map(({ name }) => name);
const filesOf = ({ steps }: Plan) =>
  steps.flatMap(({ command }) => command).filter((word) => /\.(test|spec)\.ts$/.test(word));

test('the core and the shards run each file of the full tier once, and the upgrade once', async () => {
  const flags = ['--core', '--shard=1/3', '--shard=2/3', '--shard=3/3'];
  const plans = await Promise.all(flags.map((flag) => plan(flag)));
  expect(plans.flatMap(filesOf).sort()).toEqual(fullTierFiles().sort());
  expect(plans.flatMap(namesOf).filter((name) => name === 'upgrade')).toHaveLength(1);
});

inClone.test("--ci runs the quick tier, the core, changed files and the commit's shard", async () => {
  const ci = await plan('--ci');
  const { length } = shardsOf(fullTierFiles(), readDurations());
  const shard = `${(commitNumber() % length) + 1}/${length}`;
  expect(ci.notes.slice(0, 3).map((note) => note.split(':')[0])).toEqual([
    'core',
    `shard ${shard}`,
    'recently changed',
  ]);
  expect(namesOf(ci)).toEqual(expect.arrayContaining(['unit', 'lint', 'svelte', 'layers', 'knip', 'size', 'upgrade']));
  expect(filesOf(ci)).toEqual(expect.arrayContaining([...coreFiles, ...filesOf(await plan(`--shard=${shard}`))]));
});

test('a release run is a sample of the exhaustive one, drawn by its seed', async () => {
  const [all, one, again, other] = await Promise.all([
    plan('--release --exhaustive'),
    plan('--release --seed=1'),
    plan('--release --carry-over', 1),
    plan('--release --seed=2'),
  ]);
  expect(JSON.stringify(again)).toBe(JSON.stringify(one));
  expect(one.notes).toEqual([expect.stringContaining('--seed=1')]);
  expect(namesOf(other)).not.toEqual(namesOf(one));
  expect(namesOf(all)).toEqual(expect.arrayContaining(namesOf(one)));
  const suitesOf = ({ steps }: Plan) => new Set(steps.map(({ suite, name }) => suite ?? name));
  expect(suitesOf(one)).toEqual(suitesOf(all));
  const seedsOf = ({ steps }: Plan) => new Set(steps.flatMap(({ env }) => env?.['DRYDOCK_TEST_SEED'] ?? []));
  expect([seedsOf(one), seedsOf(all)]).toEqual([new Set(['1']), new Set()]);
});

test('a named release suite runs whole', async () => {
  for (const line of ['--release upgrades', '--release --seed=1 upgrades'])
    expect(namesOf(await plan(line)).filter((name) => name.startsWith('upgrades'))).toHaveLength(
      2 * releasedCommits.length,
    );
});

test('--changed limits the checks to the changed files, unless the configuration changed', async () => {
  const { steps } = await plan('--quick');
  const commandsFor = (...changed: string[]) =>
    Object.fromEntries(limitToChanges(steps, changed).map(({ name, command }) => [name, command.join(' ')]));
  const source = 'src/kubernetes/controllers/registry.ts';
  expect(commandsFor(source, 'README.md')).toEqual({
    unit: expect.stringMatching(' src/cli/bridge/headless/etcd.test.ts .* test/compatibility/docs.test.ts'),
    lint: expect.stringMatching(`unmatched ./${source} ./README.md$`),
    layers: `depcruise --config .dependency-cruiser.cjs ./${source}`,
    svelte: expect.any(String),
    knip: 'knip',
    slow: 'vitest run --project slow src/kubernetes/controllers/all-controllers.slow.test.ts',
  });
  expect(commandsFor(source, 'src/ui/app/App.svelte').markup).toBe('prettier --check --cache ./src/ui/app/App.svelte');
  expect(commandsFor(source).unit).not.toContain('src/kubernetes/etcd/');
  expect(commandsFor('lessons/helm/lesson.md').unit).toContain('test/compatibility/lessons.test.ts');
  for (const other of ['vite.config.ts', 'src/deleted.ts'])
    expect(commandsFor(source, other)).toMatchObject({ unit: 'vitest run --project unit', slow: expect.any(String) });
});

test.each([
  ['--seed=1', '--seed needs --release'],
  ['--release --seed=', '--seed=N must be a whole number'],
  ['--release --exhaustive --seed=1', '--exhaustive cannot be combined with --seed'],
  ['--changed --ci', '--changed cannot be combined with --ci'],
  ['--full --shard=1/2', '--full cannot be combined with --shard'],
  ['--changed --since=', '--since needs a revision'],
  ['--since=main', '--since needs --changed'],
  ['--record busy', 'add --release --seed=N'],
  ['--shard=1/5 upgrade', 'these flags leave nothing of upgrade to run'],
  ['--shard=', 'must be I/N'],
  ['--shard=3/2', 'must be I/N'],
])('%s is refused', async (line, message) => {
  await expect(plan(line)).rejects.toThrow(message);
});
