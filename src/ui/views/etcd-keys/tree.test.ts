import { expect, test } from 'vitest';
import { byKey } from './keyspace.ts';
import { keyOfObject, namespaceOfKey } from './registry-keys.ts';
import { expansionFor, flatRows, latestWrites, treeRows } from './tree.ts';

const entriesOf = (keys: string[]) =>
  keys.map((key, index) => ({ key, modRevision: index + 1, namespace: undefined })).sort(byKey);

test('groups by prefix, also when a key is itself a prefix', () => {
  const entries = entriesOf(['/a', '/a/', '/a-b/c', '/a//d', '/a/e/f', '/a/e/g', '\xff\0']);
  const rows = treeRows(entries, new Map([['/a/', 0]]));
  expect(rows.map((row) => `${row.level} ${row.label} ${row.type === 'prefix' ? row.count : 'key'}`)).toEqual([
    '1 /a key',
    '1 /a-b/ 1',
    '1 /a/ 4',
    '2 /a/ key',
    '2 / 1',
    '2 e/ 2',
    '1 \\xff\\x00 key',
  ]);
  expect(latestWrites(entries, 2).map(({ key }) => key)).toEqual(['\xff\0', '/a/e/g']);
});

test('shows one page of 100,000 keys, and finds the page of a key', () => {
  const entries = entriesOf(Array.from({ length: 100_000 }, (_, index) => `/pods/${100_000 + index}`));
  const labels = treeRows(entries, expansionFor(entries, '/pods/154300')).map(({ label }) => label);
  expect(labels.slice(0, 3)).toEqual(['/pods/', 'Previous page (54,300 more)', '154300']);
  expect(labels.slice(101)).toEqual(['154399', 'Next page (45,600 more)']);
  expect(flatRows(entries.slice(0, 3), 543)).toHaveLength(3);
});

test.each([
  ['Node', undefined, '/registry/minions/web'],
  ['Service', 'shop', '/registry/services/specs/shop/web'],
  ['Ingress', 'shop', '/registry/ingress/shop/web'],
  ['Policy.example.com', 'shop', '/registry/example.com/policies/shop/web'],
  ['Policy.example.com', undefined, '/registry/example.com/policies/web'],
])('a %s in namespace %s is stored at %s', async (kind, namespace, key) => {
  expect(await keyOfObject({ kind, namespace, name: 'web' }, async () => '/apis/example.com/v1/policies/web')).toBe(
    key,
  );
  expect(namespaceOfKey(key)).toBe(namespace);
});
