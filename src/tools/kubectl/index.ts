// kubectl, in the page: `runKubectl` runs one command line against an API server reached by fetch and prints what the
// real kubectl prints.
//
// Facts and wording follow kubectl v1.36.

import type { ExportedManifests } from './export/manifests.ts';
import type { KubectlIo } from './io.ts';

export type { KubectlFiles, KubectlIo, KubectlTty } from './io.ts';
export { createKubeconfig, type Kubeconfig, type KubeconfigStore } from './kubeconfig.ts';
export { runKubectl } from './run.ts';

/** Exports all user-created objects and their prerequisites. `loaded` lists the images loaded from files. */
export async function exportManifests(io: KubectlIo, loaded: readonly string[]): Promise<ExportedManifests> {
  return (await import('./export/manifests.ts')).exportManifests(io, loaded);
}
