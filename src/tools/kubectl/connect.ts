// Connects a command-line client to the cluster that --kubeconfig or KUBECONFIG selects, or else to the default one.

import type { Flags } from '../../base/command/flags.ts';
import { loadModule } from '../../base/env/load-module.ts';
import type { KubectlIo } from './io.ts';
import { Kube } from './kube.ts';

export async function connect(io: KubectlIo, flags: Flags): Promise<Kube> {
  const files = flags.string('kubeconfig') || io.kubeconfig;
  if (!files) return new Kube(io, flags);
  const { openKubeconfig } = await loadModule(() => import('./kubeconfig-file.ts'));
  return new Kube(io, flags, (await openKubeconfig(files, io.files, io.config)).store);
}
