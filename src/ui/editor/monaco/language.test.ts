import { expect, test } from 'vitest';
import { languageOf } from './language.ts';

test.each([
  ['a large file', 'a: b\n'.repeat(100_001), /file is larger than 500 kB/],
  ['a large document', 'a: b\n'.repeat(30_001), /document is larger than 150 kB/],
  ['many documents', 'a: b\n---\n'.repeat(501), /more than 500 documents/],
  ['nested brackets', `a: b\n---\n${'['.repeat(300)}`, /max depth/],
  ['nested items', '- '.repeat(300), /max depth/],
  ['nested keys', Array.from({ length: 300 }, (_, i) => `${' '.repeat(i)}a:\n`).join(''), /max depth/],
  ['a cyclic alias', 'a: &a [*a]', /contains itself/],
])('the language service does not get %s', (_, text, reason) => {
  const { id, whyUnchecked } = languageOf('a.yaml', text);
  expect(id).not.toBe('yaml');
  expect(whyUnchecked).toMatch(reason);
});

test('ordinary aliases and half-typed text are checked', () => {
  expect(languageOf('a.yaml', 'a: &a 1\nb: *a\nc: ["')).toEqual({ id: 'yaml' });
});
