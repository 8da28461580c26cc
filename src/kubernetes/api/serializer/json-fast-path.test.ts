import { expect, test } from 'vitest';
import { tryFastParse } from './json-fast-path.ts';
import { parseJson } from './json-text.ts';

test.each([
  '{"a":1,"b":{"a":2},"c":[{"a":3},{"a":4}]}',
  ' { "a" : "x\\":y" , "b\\"" : "\\\\" } ',
  '{"__proto__":{"x":1},"constructor":1}',
  '{"a":"{\\"a\\":1,\\"a\\":2}"}',
  '[]',
  '"a:b"',
  '{"":""}',
])('parses %s like the full parser', (text) => {
  const { value, duplicates } = parseJson(text);
  expect(duplicates).toEqual([]);
  expect(tryFastParse(text)).toEqual(value);
  expect(JSON.stringify(tryFastParse(text))).toBe(JSON.stringify(value));
});

test.each(['{"a":1,"a":1}', '{"x":[{"a":1,"\\u0061":2}]}', '{"a":1}}', '{"a"', '', 'nul', '{"a":1,"a":{"b":1}}'])(
  'leaves %s to the full parser',
  (text) => {
    expect(tryFastParse(text)).toBeUndefined();
  },
);

test('leaves arbitrarily deep nesting to the full parser', () => {
  expect(tryFastParse(`${'['.repeat(501)}${']'.repeat(501)}`)).toEqual(
    parseJson(`${'['.repeat(501)}${']'.repeat(501)}`).value,
  );
  expect(tryFastParse(`${'['.repeat(600)}${']'.repeat(600)}`)).toBeUndefined();
  expect(tryFastParse(`${'{"a":'.repeat(100_000)}1${'}'.repeat(100_000)}`)).toBeUndefined();
});
