import { expect, test } from 'vitest';
import { formatFamily, Histogram } from './exposition.ts';

test('only backslashes, newlines and the quotes of label values are escaped', () => {
  const text = 'a\\b\n"c"\té';
  expect(formatFamily({ name: 'm', type: 'gauge', help: text }, [[{ l: text, absent: undefined }, 1]])).toBe(
    '# HELP m a\\\\b\\n"c"\té\n# TYPE m gauge\nm{l="a\\\\b\\n\\"c\\"\té",absent=""} 1\n',
  );
});

test('special values are spelled as in Go, and a family without samples is left out', () => {
  const format = (value: number) => formatFamily({ name: 'm' }, [[{}, value]]);
  expect([Infinity, -Infinity, Number.NaN, 1e21].map(format).join('')).toBe('m +Inf\nm -Inf\nm NaN\nm 1e+21\n');
  expect(formatFamily({ name: 'm', type: 'counter', help: 'None.' }, [])).toBe('');
});

test('histogram buckets are cumulative and include their bound', () => {
  const histogram = new Histogram([0.5, 1]);
  for (const value of [0.5, 0.75, 7]) histogram.observe(value);
  expect(formatFamily({ name: 'h' }, [[{}, histogram]])).toBe(
    'h_bucket{le="0.5"} 1\nh_bucket{le="1"} 2\nh_bucket{le="+Inf"} 3\nh_sum 8.25\nh_count 3\n',
  );
});
