import { expect, test } from 'vitest';
import { compileGlob, matchesGlob } from './glob.ts';

test.each([
  ['*.md', '.a.md', true, true],
  ['*.md', 'a/b.md', false, false],
  ['**.md', 'a/b.md', true, true],
  ['**/*.md', 'a.md', true, false],
  ['?[a-c][^x]\\*', '😀by*', true, true],
  ['log[\\d]', 'log1', true, true],
  ['[[:upper:]]*', 'README', true, false],
  ['[!a]', 'b', false, true],
  ['{a*,b}.md', 'ax.md', false, true],
  [`${'*a'.repeat(40)}b`, 'a'.repeat(99), false, false],
])('%s matches %s: %s in Docker, %s in Helm', (pattern, path, docker, helm) => {
  expect([compileGlob(pattern, 'docker')(path), matchesGlob(pattern, path)]).toEqual([docker, helm]);
});

test.each([
  ['**/*.md', 'a/b.md', true],
  ['**/*.md', 'a/b/c.md', false],
  ['{a,b}', '{a,b}', true],
  ['[!a]', 'b', false],
  ['[\\]\\d]', 'd', true],
  ['[z-a]', 'b', false],
])('%s matches %s in Go: %s', (pattern, path, matches) => {
  expect(matchesGlob(pattern, path, 'go')).toBe(matches);
});

test.each([
  ['a[', 'close the "["'],
  ['[draft*', 'close the "["'],
  ['node_modules\\', 'remove the last backslash'],
  ['[a-]', 'write a range'],
])('Go and Docker refuse %s', (pattern, hint) => {
  const message = `syntax error in pattern: ${pattern}: ${hint}`;
  expect(() => compileGlob(pattern, 'go')).toThrow(message);
  expect(() => compileGlob(pattern, 'docker')).toThrow(message);
});

test('as in fnmatch, the default takes an unclosed [ literally', () => {
  expect(matchesGlob('[draft*', '[draft] a')).toBe(true);
});
