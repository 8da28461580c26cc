import { expect, test } from 'vitest';
import { kindList } from '../api/support/list.ts';
import { controllers } from './registry.ts';

test('every controller named in the list of supported kinds is registered', () => {
  const named = kindList().flatMap(({ rows }) =>
    rows.flatMap(({ text }) => text.match(/[a-z]+(-[a-z]+)*-controller\b/g) ?? []),
  );
  expect(named.length).toBeGreaterThan(10);
  expect(named.filter((name) => !Object.hasOwn(controllers, name))).toEqual([]);
});
