import { expect, test } from 'vitest';
import { placesAt, valueAt } from './paths.ts';

test('inherited properties are not fields', () => {
  const object = {};
  expect(placesAt(object, ['constructor'])).toEqual([]);
  for (const { holder, key } of placesAt(object, ['__proto__', 'a'], true)) holder[key] = 1;
  expect(JSON.stringify(object)).toBe('{"__proto__":{"a":1}}');
});

test('a selector is an RE2 pattern in a target and literal in a source', () => {
  const object = { list: [{ name: 'web' }, { name: 'é+' }] };
  expect(placesAt(object, ['list', '[name=(?i)WEB]'])).toMatchObject([{ key: 0 }]);
  expect(valueAt(object, 'list.[name=é+].name')).toBe('é+');
  expect(() => valueAt(object, 'list.*.name')).toThrow('wildcard');
  expect(() => placesAt(object, ['[name=web]'], true)).toThrow('wrong node kind');
});
