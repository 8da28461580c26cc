import { expect, test } from 'vitest';
import { convertMark } from './marks.ts';

test.each([
  ['fault', 'etcd-1 stands still, is 200 ms away from everybody', 'etcd-1 is frozen, has 200 ms of network latency'],
  ['fault', 'manager-1 is 30 s ahead of time', 'manager-1 has a clock skew of 30 s'],
  ['fault', 'node-1 was killed', 'node-1 was killed'],
  ['fault', 'node-1 killed', 'node-1 was killed'],
  ['fault', 'node-1 was healed', 'node-1 had its faults cleared'],
  ['bookmark', 'etcd-1 stands still', 'etcd-1 stands still'],
] as const)('converts the stored %s "%s"', (kind, text, label) => {
  expect(convertMark({ time: 0, kind, text }).text).toBe(label);
});
