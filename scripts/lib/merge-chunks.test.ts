import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { closure, type LazyModule, mergeChunks } from './merge-chunks.ts';

test('small modules share a chunk, and a large library stays with its only user', () => {
  const modules = [
    { id: 'get', entry: 'get', size: 10, imports: ['flags'] },
    { id: 'set', entry: 'set', size: 10, imports: ['flags'] },
    { id: 'edit', entry: 'edit', size: 10, imports: ['flags', 'editor'] },
    { id: 'flags', size: 10, imports: [] },
    { id: 'editor', size: 5000, imports: [] },
  ];
  const ids = mergeChunks(modules, 100).map((chunk) => chunk.map(({ id }) => id).sort());
  expect(ids.sort()).toEqual([
    ['edit', 'editor'],
    ['flags', 'get', 'set'],
  ]);
});

test('chunks have no import cycle, and add no optional code to an entry that had none', async () => {
  const shape = fc.record({ size: fc.nat(100), imports: fc.array(fc.nat(29).map(String), { maxLength: 2 }) });
  await fc.assert(
    fc.property(
      fc.array(shape, { minLength: 30, maxLength: 30 }),
      fc.integer({ min: 1, max: 2000 }),
      (shapes, waste) => {
        const modules: LazyModule[] = shapes.map((each, i) => ({
          ...each,
          id: `${i}`,
          entry: `${i}`,
          optional: i < 3,
        }));
        const importsOf = ({ imports }: LazyModule) => modules.filter(({ id }) => imports.includes(id));
        const chunks = mergeChunks(modules, waste);
        const dependenciesOf = (chunk: LazyModule[]) =>
          chunks.filter((other) => other !== chunk && chunk.flatMap(importsOf).some((each) => other.includes(each)));
        const hasOptional = (list: Iterable<LazyModule>) => [...list].some(({ optional }) => optional);
        expect(chunks.flat()).toHaveLength(modules.length);
        for (const chunk of chunks) {
          const loaded = closure(dependenciesOf(chunk), dependenciesOf);
          expect(loaded.has(chunk)).toBe(false);
          for (const module of chunk)
            expect([chunk, ...loaded].some(hasOptional)).toBe(hasOptional(closure([module], importsOf)));
        }
      },
    ),
  );
});
