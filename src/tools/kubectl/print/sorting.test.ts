import { expect, test } from 'vitest';
import { sortByPath } from './sorting.ts';

test("Events without lastTimestamp, such as the scheduler's, sort first", () => {
  const event = (name: string, more: object) => ({ apiVersion: 'v1', kind: 'Event', metadata: { name }, ...more });
  const events = [
    event('late', { lastTimestamp: '2026-01-01T00:00:09Z' }),
    event('scheduled', { lastTimestamp: null }),
    event('early', { lastTimestamp: '2026-01-01T00:00:01Z' }),
    event('bare', {}),
  ];
  const names = sortByPath(events, '.lastTimestamp', (each) => each).map(({ metadata }) => metadata.name);
  expect(names).toEqual(['scheduled', 'bare', 'early', 'late']);
});
