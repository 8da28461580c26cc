import { expect, test } from 'vitest';
import { LessonRecord } from './record.ts';

/** Returns a function that opens one lesson in a tab on the given sandbox. */
function browser() {
  const stored = new Map<string, unknown>();
  return (sandbox: string) => {
    const scoped = (key: string) => (key.startsWith('lesson/') ? key : `${sandbox}/${key}`);
    const record = new LessonRecord('probes', {
      sandbox,
      recall: (key) => stored.get(scoped(key)),
      keep: (key, value) => stored.set(scoped(key), value),
    });
    record.setState({ started: true, format: 2 });
    record.enter(1);
    return record;
  };
}

test('two tabs add to each other’s progress', () => {
  const open = browser();
  const [a, b] = [open('a'), open('b')];
  a.pass(['x'], 2);
  b.pass(['y'], 3);
  a.update(() => ({ step: 1 }));
  expect(open('a').progress).toMatchObject({ passed: ['x', 'y'], step: 1, ended: 3 });
  expect([open('a').missing, open('b').missing]).toEqual([['y'], ['x']]);
});

test('a task counts as helped if its solution was shown before it passed', () => {
  const open = browser();
  const record = open('a');
  record.pass(['x'], 2);
  record.markShown(['x', 'y', 'z']);
  open('a').pass(['y', 'w'], 3);
  expect(open('a')).toMatchObject({ state: { shown: ['y', 'z'] }, progress: { helped: ['y'] } });
});
