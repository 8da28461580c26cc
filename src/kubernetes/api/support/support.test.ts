// Checks that the support tables are complete, and match the schema and the docs. `-u` regenerates the docs.

import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { resources } from '../resources.ts';
import { findField } from '../testing/find-field.ts';
import { unusedFields } from './fields.ts';
import { kindSupport } from './kinds.ts';
import { fieldList, kindList } from './list.ts';

const idOf = ({ group, plural }: { group: string; plural: string }) => (group === '' ? plural : `${plural}.${group}`);

test('has exactly one row per served kind', () => {
  const listed = Object.values(kindSupport).flatMap((area) => Object.keys(area));
  expect(listed.sort()).toEqual([...new Set(resources.map(idOf))].sort());
});

test('unsupported fields exist in the schema', () => {
  for (const { of, field } of unusedFields) {
    const resource = resources.find((each) => idOf(each) === of);
    expect(resource, of).toBeDefined();
    const names = field.replaceAll('[]', '').split('.');
    expect(findField(resource?.type ?? '', ...names), `${of} ${field}`).toBeDefined();
  }
});

test('docs/reference/differences.md is up to date', async () => {
  const kinds = kindList()
    .flatMap(({ rows }) => rows.filter(({ actedOn, but }) => !actedOn || but))
    .map(({ kind, but, text }) => `| ${kind} | ${but ?? text} |`);
  const fields = fieldList().map(({ kind, field, missing }) => `| ${kind} | \`${field}\` | ${missing} |`);
  const file = new URL('../../../../docs/reference/differences.md', import.meta.url);
  const text = readFileSync(file, 'utf8');
  const fill = (all: string, name: string, lines: string[]) => {
    const [begin, end] = [`<!-- ${name}: from src/kubernetes/api/support -->`, `<!-- end of ${name} -->`];
    const [from, to] = [all.indexOf(begin), all.indexOf(end)];
    expect(from >= 0 && to > from, `${name} have their marks`).toBe(true);
    return `${all.slice(0, from)}${begin}\n${lines.join('\n')}\n${all.slice(to)}`;
  };
  const withKinds = fill(text, 'kinds', ['| Kind | Limit |', '|---|---|', ...kinds]);
  const whole = fill(withKinds, 'fields', ['| Kind | Field | What does not happen |', '|---|---|---|', ...fields]);
  await expect(whole).toMatchFileSnapshot(fileURLToPath(file));
});
