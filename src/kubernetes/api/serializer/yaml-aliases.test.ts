import { expect, test } from 'vitest';
import { aliasBombs, characterLimitMessage, manyDocuments } from './testing/alias-bombs.ts';
import { parseAllDocuments, parseYamlValue } from './yaml-parser.ts';
import { parseYaml } from './yaml-text.ts';

const lines = (count: number, line: (index: number) => string) =>
  Array.from({ length: count }, (_, index) => `${line(index)}\n`).join('');

test.each(Object.entries({ ...aliasBombs, 'many documents': manyDocuments }))('refuses %s', (_, text) => {
  expect(() => parseYaml(text)).toThrow(characterLimitMessage);
});

test('names the limit in a file that only the lenient lexer reads', () => {
  expect(() => parseYaml(`a: [\n1]\n${aliasBombs['a long string']}`)).toThrow(characterLimitMessage);
});

test('names the limit on nodes', () => {
  const text = `a: &a [${'1,'.repeat(2000)}]\nb: [${'*a,'.repeat(600)}]`;
  expect(() => parseYaml(text)).toThrow('aliases may add at most 1000000 nodes to a file');
});

test('text without aliases does not count', () => {
  const long = 'x'.repeat(11_000_000);
  expect(parseYamlValue(`a: &a ${long}`)).toEqual({ a: long });
});

test('2,000 services may share a certificate and their defaults', () => {
  const certificate = 'c'.repeat(2000);
  const services = lines(2000, (index) => `s${index}: {<<: *defaults, name: s${index}}`);
  const [document] = parseYaml(`defaults: &defaults {restart: always, ca: ${certificate}}\n${services}`);
  expect(document?.value).toMatchObject({ s1999: { restart: 'always', ca: certificate, name: 's1999' } });
});

test('an alias refers to the last anchor of its name before it', () => {
  expect(parseYamlValue('[&a 1, *a, &a [&a 2, *a], *a, &b {c: *a}, *b]')).toEqual([
    1,
    1,
    [2, 2],
    2,
    { c: 2 },
    { c: 2 },
  ]);
});

test('duplicate keys are errors in the order of the text, unless they are allowed', () => {
  const text = 'a: {b: 1, "b": 2}\nc: "\\q"\n1: x\n"1": y\na: 3\n';
  const errors = (options = {}) => parseAllDocuments(text, options)[0]?.errors.map(({ code, pos }) => [code, pos[0]]);
  expect(errors()).toEqual([
    ['DUPLICATE_KEY', 10],
    ['BAD_DQ_ESCAPE', 22],
    ['DUPLICATE_KEY', 38],
  ]);
  expect(errors({ uniqueKeys: false })).toEqual([['BAD_DQ_ESCAPE', 22]]);
});
