import { expect, it } from 'vitest';
import { madeFrom } from '../src/nodes/machine/interpreter/program.ts';
import { sourceHash } from './interpreter.mjs';

it('the interpreter was compiled from the sources beside it (if not: node scripts/interpreter.mjs)', () => {
  expect(madeFrom).toBe(sourceHash());
});
