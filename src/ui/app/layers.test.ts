// dependency-cruiser compiles components before it reads them, which erases their type-only imports. This applies its
// layer rules to the source.

import { readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { posix } from 'node:path';
import { expect, test } from 'vitest';

type Paths = { path: string; pathNot?: string | string[] };
const config: { forbidden: { name: string; from: Paths; to: Paths }[] } = createRequire(import.meta.url)(
  '../../../.dependency-cruiser.cjs',
);
const rules = config.forbidden.filter(({ name }) => name.startsWith('layers-src/ui'));

const matches = (file: string, { path, pathNot = [] }: Paths) =>
  file.match(path) && ![pathNot].flat().some((pattern) => file.match(pattern));

const violations = (file: string, source: string) =>
  [...source.matchAll(/from '(\.[^']+)'/g)]
    .map(([, specifier = '']) => posix.join(file, '..', specifier))
    .filter((target) => rules.some(({ from, to }) => matches(file, from) && matches(target, to)))
    .map((target) => `${file} imports ${target}`);

test('a type import from a higher layer is a violation', () => {
  expect(violations('src/ui/common/A.svelte', "import type { B } from '../editor/b.ts';")).toHaveLength(1);
});

test('components import only from lower layers', () => {
  const root = new URL('..', import.meta.url);
  const found = readdirSync(root, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.svelte'))
    .flatMap((path) => violations(`src/ui/${path.replaceAll('\\', '/')}`, readFileSync(new URL(path, root), 'utf8')));
  expect(found).toEqual([]);
});
