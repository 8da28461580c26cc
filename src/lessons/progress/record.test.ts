import { expect, test } from 'vitest';
import { memoryRecords } from '../testing/record-host.ts';
import { LessonRecord } from './record.ts';

/** Returns a function that opens one lesson in a tab on the given sandbox, whose clock stands at `now`. */
function browser() {
  const { hostIn } = memoryRecords();
  return (sandbox: string, now = 1) => {
    const record = new LessonRecord('probes', { ...hostIn(sandbox), now: () => now });
    record.setState({ started: true });
    record.enter();
    return record;
  };
}

test('two tabs add to each other’s progress', () => {
  const open = browser();
  const [a, b] = [open('a', 2), open('b', 3)];
  a.pass(['x']);
  b.pass(['y']);
  a.goTo(1);
  expect(open('a').progress).toMatchObject({ passed: ['x', 'y'], bookmark: { value: { step: 1 } }, ended: 3 });
  expect([open('a').missing, open('b').missing]).toEqual([['y'], ['x']]);
});

test('a task counts as helped if its solution was shown before it passed', () => {
  const open = browser();
  const record = open('a');
  record.pass(['x']);
  record.markShown(['x', 'y', 'z']);
  open('a').pass(['y', 'w']);
  expect(open('a')).toMatchObject({ state: { shown: ['y', 'z'] }, progress: { helped: ['y'] } });
});
