import { expect, test } from 'vitest';
import { parseLogTime } from './log-range.ts';

const now = Date.parse('2030-01-02T12:00:00Z');

test.each([
  ['1h30m', '2030-01-02T10:30:00.000000000Z'],
  ['-1.5s', '2030-01-02T12:00:01.500000000Z'],
  ['2030-01-02', '2030-01-02T00:00:00.000000000Z'],
  ['2030-01-02+02:00', '2030-01-01T22:00:00.000000000Z'],
  ['2030-01-02T03', '2030-01-02T03:00:00.000000000Z'],
  ['2030-01-02T03:04-01:00', '2030-01-02T04:04:00.000000000Z'],
  ['2030-01-02T03:04:05.123456789Z', '2030-01-02T03:04:05.123456789Z'],
  ['1893456000.25', '2030-01-01T00:00:00.250000000Z'],
  ['99999999999999999999', '9999-12-31T23:59:59.000000000Z'],
  ['999999h', '1970-01-01T00:00:00.000000000Z'],
  ['0', undefined],
  ['', undefined],
])('%j is %s', (value, timestamp) => {
  expect(parseLogTime('since', value, now)).toBe(timestamp);
});

test.each(['yesterday', '2d', '2030-13-01', '2030-01-02 03:04'])('%j is refused', (value) => {
  expect(() => parseLogTime('until', value, now)).toThrow(
    `invalid value for "until": failed to parse value as time or duration: "${value}"`,
  );
});
