import { existsSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { lessonFolders, taskFolders } from '../lib/lesson-folders.ts';
import { shard } from '../lib/shard.ts';
import { releaseOnlyFiles } from './release-only.ts';
import { schedule } from './schedule.ts';
import type { Step, Tier } from './step.ts';
import { selectSteps } from './steps.ts';

const namesOf = async (tiers: Tier[], ...names: string[]) => (await selectSteps(tiers, names)).map(({ name }) => name);
const steps = await selectSteps(['quick', 'full', 'release'], []);

test('a name selects its step, and an unknown one is an error', async () => {
  expect(await namesOf(['quick'], 'conformance')).toEqual(['conformance']);
  await expect(namesOf(['quick'], 'unti')).rejects.toThrow('unknown step: unti');
});

test('simulation includes the lessons', async () => {
  expect(await namesOf(['quick'], 'simulation')).toEqual(['lessons', 'simulation']);
});

test('a step is dropped only if another one covers it', async () => {
  const both = await namesOf(['quick', 'full']);
  expect((await namesOf(['quick'])).filter((name) => !both.includes(name))).toEqual(['node-image', 'smoke']);
});

test('a release run builds first', async () => {
  expect(await namesOf(['release'], 'database')).toEqual(['image', 'build', 'database']);
});

test('commands name existing files, and shards cover every lesson and exam task once', () => {
  const words = steps.flatMap(({ command }) => command);
  expect(words.filter((word) => /^(src|test|scripts)\/[^*]*$/.test(word) && !existsSync(word))).toEqual([]);
  const operands = (prefix: string) =>
    steps
      .filter(({ suite }) => suite?.startsWith(prefix))
      .flatMap(({ command }) => command.slice(1).filter((word) => !word.startsWith('--')));
  expect(operands('lessons-check')).toEqual(lessonFolders());
  expect(operands('exams').sort()).toEqual(taskFolders());
  expect(['1/2', '2/2'].map((part) => shard([1, 2, 3], part))).toEqual([[1, 3], [2]]);
  expect(() => shard([], '3/2')).toThrow('I/N');
});

test('release-only tests are found through their helpers', () => {
  const sources = {
    'src/a.test.ts': "import { cases } from './testing/cases.ts';",
    'src/b.test.ts': "import { skipIf } from './skip.ts';",
    'src/skip.ts': 'export const releaseOnly = 1;',
    'src/testing/cases.ts': "import { releaseOnly, skipIf } from '../skip.ts';",
    'test/e2e/a.spec.ts': "test('a', { tag: '@release' })",
    'test/e2e/b.spec.ts': "import { test } from './fixtures.ts';",
    'test/e2e/fixtures.ts': "tags.includes('@release')",
  };
  expect(releaseOnlyFiles(new Map(Object.entries(sources)))).toEqual(['src/a.test.ts', 'test/e2e/a.spec.ts']);
});

test.each([2, 8])('every step runs once, after its predecessors and alone in its lock, %i at a time', async (jobs) => {
  const names = steps.map(({ name }) => name);
  const finished: string[] = [];
  const running = new Set<Step>();
  let peak = 0;
  await schedule(steps, jobs, async (step) => {
    expect(finished).toEqual(expect.arrayContaining(names.filter((name) => step.after?.includes(name))));
    expect([...running].filter(({ lock }) => lock && lock === step.lock)).toEqual([]);
    peak = Math.max(peak, running.add(step).size);
    await setImmediate();
    running.delete(step);
    finished.push(step.name);
  });
  expect(finished.sort()).toEqual(names.sort());
  expect(peak).toBe(jobs);
});
