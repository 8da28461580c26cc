// The files that determine the node and the container images.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { recipeHash, root, sha256 } from './context.mjs';

export const wasmPath = join(root, 'node_modules', 'v86', 'build', 'v86.wasm');

/** Sources that determine the format of the node's snapshot. */
export const snapshotSources = ['emulator/emulator', 'snapshot/saved-state', 'snapshot/cold-pages', 'frames'].map(
  (name) => `src/nodes/machine/${name}.ts`,
);

/** A hash of all inputs. A complete build records it in images/recipe. */
export const inputsHash = () =>
  recipeHash(
    ['images', 'scripts/build-node-image', 'src/nodes/machine/agent.ts', ...snapshotSources],
    sha256(readFileSync(wasmPath)),
  );
