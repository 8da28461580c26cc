// Compiles src/nodes/machine/interpreter/interpreter.c into program.ts beside it. To be run, as root on Debian, when its sources have changed; a test
// says so.

import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { program, recipeHash, root } from './build-node-image/context.mjs';
import { install } from './build-node-image/debian.mjs';

const folder = 'src/nodes/machine/interpreter';
const compiling = [
  '--target=wasm32',
  '-O2',
  '-msign-ext',
  '-ffreestanding',
  '-fno-strict-aliasing',
  '-Wall',
  '-Werror',
];
const linking = ['--no-entry', '--import-memory', '--strip-all', '--compress-relocations'];

export function sourceHash() {
  const sources = readdirSync(join(root, folder)).filter((name) => /\.[ch]$/.test(name));
  return recipeHash(
    sources.sort().map((name) => `${folder}/${name}`),
    [...compiling, ...linking].join(' '),
  );
}

if (process.argv[1] === import.meta.filename) {
  await install({ clang: '/usr/bin/clang', lld: '/usr/bin/wasm-ld', wabt: '/usr/bin/wasm2wat' });
  const [source, object, output] = ['c', 'o', 'wasm'].map((ending) => join(root, folder, `interpreter.${ending}`));
  // in two steps: clang's own linking runs wasm-opt where that is installed
  await program('clang', [...compiling, '-c', '-o', object, source]);
  await program('wasm-ld', [...linking, '-o', output, object]);
  const [listing, module] = [await program('wasm2wat', [output]), readFileSync(output)];
  for (const file of [object, output]) rmSync(file);
  if (/\(data |global\.get/.test(listing))
    throw new Error("the interpreter has data or a stack, which would lie in v86's memory");
  const text = `// Made by scripts/interpreter.mjs from interpreter.c: the WebAssembly module, packed with gzip, in base64.

export const madeFrom = '${sourceHash()}';

export const program =
  '${gzipSync(module, { level: 9 }).toString('base64')}';
`;
  writeFileSync(join(root, folder, 'program.ts'), text);
}
