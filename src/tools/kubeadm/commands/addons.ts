// The work of `kubeadm init phase addon`. The objects are created directly, so no controller manager is needed yet.

import { install } from '../../../addons/manager/install.ts';
import { addonClient } from '../../../addons/manager/operations.ts';
import { requestStates } from '../../../addons/manager/state.ts';
import { addons } from '../../../addons/registry.ts';
import { controlPlaneTaint } from '../../../cluster/kubeadm-files/objects.ts';
import type { CommandContext } from '../../kubectl/cli/command.ts';
import { requirePreset } from './host.ts';

export async function installAddon(
  { kube }: CommandContext,
  name: 'coredns' | 'kube-proxy',
  { networking }: { networking: { podSubnet?: string; serviceSubnet: string; dnsDomain?: string } },
): Promise<void> {
  const cluster = requirePreset(kube.io);
  const client = addonClient((path, init) => cluster.fetch(path, { ...init, signal: kube.signal ?? null }));
  const addon = addons.find((each) => each.name === name)!;
  // CoreDNS must run before any worker has joined.
  const values = { podSubnet: '', ...networking, tolerations: [controlPlaneTaint] };
  const manifests = await addon.manifests(cluster.config.networking, values);
  const repair = true;
  await install(client, addon, manifests, [], repair);
  // From now on, the add-on manager upgrades it.
  await requestStates(client, () => ({ [name]: { state: 'enabled', values } }));
}
