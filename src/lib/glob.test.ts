import { expect, test } from 'vitest';
import { compileGlob, matchesGlob } from './glob.ts';

test.each([
  ['*.md', '.a.md', true, true],
  ['*.md', 'a/b.md', false, false],
  ['**.md', 'a/b.md', true, true],
  ['**/*.md', 'a.md', true, false],
  ['?[a-c][^x]\\*', '😀by*', true, true],
  ['node_modules\\', 'node_modules', true, false],
  ['[draft*', '[draft] a', true, true],
  ['log[\\d]', 'log1', true, true],
  ['[[:upper:]]*', 'README', true, false],
  ['[!a]', 'b', false, true],
  ['{a*,b}.md', 'ax.md', false, true],
  [`${'*a'.repeat(40)}b`, 'a'.repeat(99), false, false],
])('%s matches %s: %s in Docker, %s in Helm', (pattern, path, docker, helm) => {
  expect([compileGlob(pattern, 'docker')(path), matchesGlob(pattern, path)]).toEqual([docker, helm]);
});

test.each(['a[', '[z-a]'])('rejects %s', (pattern) => {
  expect(() => compileGlob(pattern, 'docker')).toThrow(`syntax error in pattern: ${pattern}`);
});
