import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { Cluster } from '../../cluster/cluster.ts';
import { readFolder } from '../format/folder.ts';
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
`;

test('a task is checked only once its step is opened, since it may pass by chance earlier', async () => {
  const stored = new Map<string, unknown>();
  const host: RunHost = {
    cluster: {
      trace: { subscribe: () => () => {}, events: () => [] },
      clock: { now: () => 0 },
    } as unknown as Cluster,
    commands: {
      kubectl: async () => ({ stdout: '', stderr: '', exitCode: 0 }),
      shell: async () => ({ stdout: '', stderr: '', exitCode: 0 }),
    },
    recall: (key) => stored.get(key),
    keep: (key, value) => void stored.set(key, value),
    put: () => {},
    now: () => Date.now(),
    later: (milliseconds, callback) => {
      const timer = setTimeout(callback, milliseconds);
      return () => clearTimeout(timer);
    },
  };
  const lesson = readFolder('90-lamps', new Map([['lesson.md', text]]));
  const lit = async () => true as const;
  const same = (words: string) => words;
  const run = new LessonRun({ lesson, checks: { first: lit, second: lit } }, host, { block: same, inline: same });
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
