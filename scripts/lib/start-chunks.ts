// A Vite plugin that puts the code that starts a cluster into two chunks. Rolldown would divide it into 150, one for
// each set of dynamic imports that share a module, and Node.js takes longer to link those than to compile them.
//
// Invariant: the command's own chunk imports nothing from the cluster's, so `drydock --help` does not load a cluster.

import type { Plugin } from 'vite';
import { closure } from './merge-chunks.ts';

const ofCommand = /\/src\/cli\/dispatch\.ts$/;
const ofCluster = /\/src\/cli\/bridge\/library\/(index|real-time|virtual-time)\.ts$/;

export function startChunks(): Plugin {
  const groups = new Map<string, string>();
  return {
    name: 'drydock-start-chunks',
    buildEnd() {
      const importsOf = (id: string) => this.getModuleInfo(id)?.importedIds ?? [];
      const loadedBy = (roots: RegExp) =>
        closure(
          [...this.getModuleIds()].filter((id) => roots.test(id)),
          importsOf,
        );
      const command = loadedBy(ofCommand);
      for (const id of loadedBy(ofCluster)) groups.set(id, command.has(id) ? 'shared' : 'start');
    },
    outputOptions: (options) => ({
      ...options,
      codeSplitting: { groups: [{ name: (id) => groups.get(id), includeDependenciesRecursively: false }] },
    }),
  };
}
