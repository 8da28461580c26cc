import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { Cluster } from '../../cluster/cluster.ts';
import { slowStartCondition } from '../../kubernetes/api/slow-start.ts';
import type { Check, Verdict } from '../check.ts';
import { readFolder } from '../format/folder.ts';
import { memoryRecords } from '../testing/record-host.ts';
import { LessonRun, type RunHost } from './run.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const text = `---
title: Two lamps
summary: Light them.
minutes: 1
---
## One

- [ ] \`first\` Light one.

## Two

- [ ] \`second\` Light the other.
  - answer: Colour
`;

function createRun(check: Check, cluster: object = {}, source = text, second = check): LessonRun {
  const records = memoryRecords().hostIn();
  records.keep('lesson-state/90-lamps', { started: true });
  const host: RunHost = {
    ...records,
    cluster: {
      trace: { subscribe: () => () => {}, events: () => [] },
      clock: { now: () => 0 },
      ...cluster,
    } as unknown as Cluster,
    commands: {
      kubectl: async () => ({ stdout: '', stderr: '', exitCode: 0 }),
      shell: async () => ({ stdout: '', stderr: '', exitCode: 0 }),
    },
    put: () => {},
    now: () => Date.now(),
    later: (milliseconds, callback) => {
      const timer = setTimeout(callback, milliseconds);
      return () => clearTimeout(timer);
    },
  };
  const lesson = readFolder('90-lamps', new Map([['lesson.md', source]]));
  const same = (words: string) => words;
  return new LessonRun({ lesson, checks: { first: check, second } }, host, { block: same, inline: same });
}

test('a task is checked only once its step is opened, since it may pass by chance earlier', async () => {
  const run = createRun(async () => true);
  const states = () => run.view.steps.flatMap(({ tasks }) => tasks.map(({ state }) => state));
  await run.begin();
  await vi.advanceTimersByTimeAsync(10_000);
  expect(states()).toEqual(['passed', 'open']);
  run.goTo(1);
  await vi.advanceTimersByTimeAsync(1000);
  expect(states()).toEqual(['passed', 'passed']);
  expect(run.view.state).toBe('done');
  run.close();
});

test('no failed attempt is counted while a pod is starting slowly', async () => {
  const condition = { type: slowStartCondition, status: 'True' };
  const items = [{ metadata: { name: 'web' }, status: { conditions: [condition] } }];
  const subscribe = vi.fn((_: (events: object[]) => void) => () => {});
  const run = createRun(async () => 'Not ready.', {
    trace: { subscribe, events: () => [] },
    processes: () => [{ role: 'node', runtime: 'linux' }],
    fetch: async () => ({ ok: true, json: async () => ({ items }) }),
  });
  const tries = () => run.view.steps[0]?.tasks[0]?.tries;
  await run.begin();
  subscribe.mock.lastCall?.[0]([{ time: 1, gate: 'committed', detail: { user: 'kubernetes-admin' } }]);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(tries()).toBe(0);
  condition.status = 'False';
  await vi.advanceTimersByTimeAsync(12_000);
  expect(tries()).toBe(1);
  run.close();
});

test('each wrong answer in a field is one failed attempt', async () => {
  const run = createRun(async () => 'Wrong.');
  await run.begin();
  run.goTo(1);
  for (const answer of ['red', 'green']) {
    run.submit('second', answer);
    await vi.advanceTimersByTimeAsync(10_000);
  }
  expect(run.view.steps.map(({ tasks }) => tasks[0]?.tries)).toEqual([0, 2]);
  run.close();
});

test('a change to the cluster is no failed attempt at an answer field', async () => {
  const subscribe = vi.fn((_: (events: object[]) => void) => () => {});
  const run = createRun(async () => 'Wrong.', {
    trace: { subscribe, events: () => [] },
    clock: { now: () => 0, paused: true },
  });
  await run.begin();
  const [emit] = subscribe.mock.lastCall!;
  for (const step of [0, 1]) {
    run.goTo(step);
    emit([{ time: 1, gate: 'committed', detail: { user: 'kubernetes-admin' } }]);
    await vi.advanceTimersByTimeAsync(10_000);
  }
  expect(run.view.steps.map(({ tasks }) => tasks[0]?.tries)).toEqual([1, 0]);
  run.close();
});

test('a command in a step without tasks is no try at the next step', async () => {
  const subscribe = vi.fn((_: (events: object[]) => void) => () => {});
  const cluster = { trace: { subscribe, events: () => [] }, clock: { now: () => 0, paused: true } };
  const run = createRun(async () => 'Off.', cluster, text.replace('## One', '## Look around\n\nRead.\n\n## One'));
  await run.begin();
  subscribe.mock.lastCall?.[0]([{ time: 1, gate: 'committed', detail: { user: 'kubernetes-admin' } }]);
  run.goTo(1);
  await vi.advanceTimersByTimeAsync(10_000);
  expect(run.view.steps[1]?.tasks.map(({ isMissed }) => isMissed)).toEqual([false]);
  run.close();
});

test.each<[string, [Verdict, Verdict], boolean[]]>([
  ['changes nothing', ['Off.', 'Off.'], [true, false]],
  ['gets the second task wrong', ['Off.', 'Red, not green.'], [false, true]],
  ['solves the first task', [true, 'Red, not green.'], [false, false]],
])('the response to a first try that %s', async (_, after, missed) => {
  const subscribe = vi.fn((_: (events: object[]) => void) => () => {});
  const cluster = { trace: { subscribe, events: () => [] }, clock: { now: () => 0, paused: true } };
  const oneStep = text.replace('## Two', '').replace('  - answer: Colour', '');
  let verdicts: [Verdict, Verdict] = ['Off.', 'Off.'];
  const run = createRun(
    async () => verdicts[0],
    cluster,
    oneStep,
    async () => verdicts[1],
  );
  await run.begin();
  await vi.advanceTimersByTimeAsync(1000);
  verdicts = after;
  subscribe.mock.lastCall?.[0]([{ time: 1, gate: 'committed', detail: { user: 'kubernetes-admin' } }]);
  await vi.advanceTimersByTimeAsync(10_000);
  expect(run.view.steps[0]?.tasks.map(({ isMissed }) => isMissed)).toEqual(missed);
  run.close();
});
