import { expect, test } from 'vitest';
import { tolerates } from './taints.ts';

test.each([
  ['9007199254740993', 'Gt', '9007199254740992', true],
  ['9007199254740993', 'Lt', '9007199254740992', false],
  ['-2', 'Lt', '1', true],
  ['9223372036854775808', 'Gt', '1', false],
  ['', 'Lt', '1', false],
] as const)('a taint of %j is tolerated by %s %s: %s', (value, operator, bound, expected) => {
  expect(tolerates({ key: 'a', operator, value: bound }, { key: 'a', effect: 'NoSchedule', value })).toBe(expected);
});
