// kubectl, in the page: `runKubectl` runs one command line against an API server reached by fetch and prints what the real kubectl prints.
//
// Facts and wording follow kubectl v1.36.

import type { ExportedManifests } from './export/take-along.ts';
import type { KubectlIo } from './io.ts';

export { shellSplit } from '../command/shell-words.ts';
export type { KubectlFiles, KubectlIo, KubectlTty } from './io.ts';
export { createKubeconfig, type Kubeconfig, type KubeconfigStore } from './kubeconfig.ts';
export { runKubectl } from './run.ts';

/** Everything people made in the cluster, for another one, with what it needs there. `loaded`: images that were given to the nodes as files. */
export async function exportManifests(io: KubectlIo, loaded: readonly string[]): Promise<ExportedManifests> {
  return (await import('./export/take-along.ts')).exportManifests(io, loaded);
}
