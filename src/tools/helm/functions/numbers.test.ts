import { expect, test } from 'vitest';
import { numberFunctions } from './numbers.ts';

test('add1f computes in decimal', () => expect(numberFunctions['add1f']!.call(0.14)).toBe(1.14));

test('add1f keeps every digit of an integer', () =>
  expect(numberFunctions['add1f']!.call(1234567890123456)).toBe(1234567890123457));

test("divf by zero fails with Sprig's error", () =>
  expect(() => numberFunctions['divf']!.call(1, 0)).toThrow('decimal division by 0'));
