import { expect, test } from 'vitest';
import { compareReleases } from './compare-releases.ts';

test.each([
  ['v1.9.0', 'v1.36.0', -1],
  ['v1.36.10', 'v1.36.2', 1],
  ['v1.36.0-rc.1', 'v1.36.0', -1],
  ['v1.36.0+k3s1', 'v1.36.0', 0],
  ['v1.36.0@sha256:0a', '1.36.0', 0],
  ['unknown', 'v1.36.0', -1],
])('%s compared with %s is %i', (a, b, order) => {
  expect(compareReleases(a, b)).toBe(order);
});
