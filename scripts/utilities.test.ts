import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { madeFrom, programs } from '../src/shell/wasm/programs/manifest.ts';
import { sourceHash } from './utilities.ts';

it('the utilities were compiled from the current recipes (if not: node scripts/utilities.ts)', () => {
  expect(madeFrom).toBe(sourceHash());
});

it.each(Object.entries(programs))('%s has the imports and exports that the host expects', async (_name, { url }) => {
  const module = await WebAssembly.compile(new Uint8Array(gunzipSync(readFileSync(url))));
  expect(WebAssembly.Module.imports(module)).toMatchObject([{ module: 'linux', name: 'syscall' }]);
  expect(WebAssembly.Module.exports(module).map(({ name }) => name)).toEqual(
    expect.arrayContaining(['memory', '__stack_pointer', 'allocate', 'release', 'start', 'asyncify_start_unwind']),
  );
});
