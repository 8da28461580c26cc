import { expect, test } from 'vitest';
import type { CoreV1Event } from '../../kubernetes/api/generated/types.ts';
import { pullsOf } from './image-pulls.ts';

/** Takes one pod's Events, oldest first, and lists them in a different order. */
function pullAfter(...reported: [reason: string, message: string][]) {
  const events = reported.map(([reason, message], at) => ({
    metadata: { name: `e${at}`, resourceVersion: String(at + 9) },
    involvedObject: { uid: 'u' },
    reason,
    message,
  }));
  return pullsOf(events.reverse() as CoreV1Event[]).get('u');
}
const pulling = (text = ''): [string, string] => ['Pulling', `Pulling image "node:22"${text}`];

test('uses the latest pull Event, even an aggregated one', () => {
  expect(pullAfter(pulling(), pulling(': 2.5 MB of 40 MB'), pulling(': 10 MB of 40 MB'), ['Scheduled', ''])).toEqual({
    image: 'node:22',
    text: '10 MB of 40 MB',
    percent: 25,
  });
  const combined = '(combined from similar events): Pulling image "node:22": 30 MB of 40 MB';
  expect(pullAfter(['Pulling', combined])?.percent).toBe(75);
  expect(pullAfter(pulling(': 0.0 MB of 0.0 MB'))?.percent).toBe(0);
});

test('reports no pull before the first progress Event or after completion', () => {
  expect(pullAfter(pulling())).toBeUndefined();
  for (const end of ['Pulled', 'Failed']) expect(pullAfter(pulling(': 9.0 MB of 40 MB'), [end, ''])).toBeUndefined();
});
