import { expect, test } from 'vitest';
import { parseJsonDocument } from './decode.ts';
import { parseAllDocuments } from './yaml-parser.ts';
import { parseYaml, YamlError } from './yaml-text.ts';

const nested = {
  'flow maps': `${'{a: '.repeat(3000)}1${'}'.repeat(3000)}`,
  'flow lists': '['.repeat(2_000_000),
  aliases: `a: &a ${'['.repeat(200)}${']'.repeat(200)}\nb: ${'['.repeat(200)}*a${']'.repeat(200)}`,
  'one level too many': `${'['.repeat(257)}${']'.repeat(257)}`,
  'lists in a line': `${'- '.repeat(5000)}x`,
  'keys in a line': `${'? '.repeat(5000)}x`,
  'indented maps': Array.from({ length: 1200 }, (_, i) => `${' '.repeat(i)}a:`).join('\n'),
};

for (const [title, text] of Object.entries(nested))
  test(`too deep to be read: ${title}`, () => {
    expect(() => parseYaml(text)).toThrow(new YamlError('yaml: exceeded max depth of 256'));
  });

test('accepts nesting within the limit', () => {
  expect(parseYaml(`${'{a: '.repeat(256)}1${'}'.repeat(256)}`)).toHaveLength(1);
  expect(parseYaml('a: 1\n---\nb: [1, {c: 2}]\n').map(({ value }) => value)).toEqual([{ a: 1 }, { b: [1, { c: 2 }] }]);
  expect(parseYaml('')).toEqual([]);
  expect(parseYaml('# nothing\n')).toEqual([]);
});

test('brackets in strings and comments are not nesting', () => {
  const brackets = '['.repeat(1000);
  expect(parseYaml(`a: "${brackets}" # ${brackets}\nb: |-\n  ${brackets}`)[0]?.value).toEqual({
    a: brackets,
    b: brackets,
  });
});

test('an anchor may not contain itself', () => {
  expect(() => parseYaml('a: &a [*a]')).toThrow("yaml: anchor 'a' value contains itself");
});

test('many moderately deep lists are refused too', () => {
  const text = `- ${'['.repeat(200)}${']'.repeat(200)}\n`.repeat(5000);
  expect(() => parseYaml(text)).toThrow('yaml: exceeded max size of 50000 items in brackets');
});

test('JSON names its own limit', () => {
  expect(() => parseJsonDocument('['.repeat(2_000_000))).toThrow('exceeded max depth of 1000');
});

test('lines may end with CR alone', () => {
  expect(parseYaml('a: 1\rb: |\r  text\r')[0]?.value).toEqual({ a: 1, b: 'text\n' });
});

test('reports 1,000 errors, and then only the first of each document', () => {
  const invalid = '- "\\q"\n'.repeat(3000);
  const counts = parseAllDocuments(`${invalid}---\n${invalid}`).map(({ errors }) => errors.length);
  expect(counts).toEqual([1000, 1]);
});

test('stops after 1,000 invalid documents', () => {
  expect(parseAllDocuments('---\n@\n'.repeat(1500))).toHaveLength(1000);
});
