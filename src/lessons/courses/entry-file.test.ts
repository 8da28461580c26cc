import { expect, test } from 'vitest';
import { entryFileOf } from './entry-file.ts';

test.each([
  [['a/README.md', 'Dockerfile', 'README.md'], 'README.md'],
  [['a/b/c.txt', 'a/d.txt'], 'a/d.txt'],
  [['shop/.dockerignore', 'shop/.env.example', 'shop/compose.yaml'], 'shop/compose.yaml'],
  [['shop/.dockerignore'], 'shop/.dockerignore'],
  [['README.de.md', 'README.html', 'README.md'], 'README.md'],
  [['lab.md', 'readme.txt'], 'readme.txt'],
  [[], undefined],
])('%j opens on %s', (names, expected) => {
  expect(entryFileOf(names)).toBe(expected);
});
