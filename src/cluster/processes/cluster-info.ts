// Publishes kube-public/cluster-info in a cluster that kubeadm does not initialize.
// Invariant: the objects are created only while their Role is absent, so a learner's edit or deletion persists.

import { getLive, resourceOf } from '../../addons/manager/objects.ts';
import { configMaps, ignoreAlreadyExists, ignoreNotFound, type RestClient } from '../../client/index.ts';
import { type Clock, sleep } from '../../env/clock.ts';
import { clusterInfoKey, clusterInfoObjects, withCa } from '../../kubeadm/files/cluster-info.ts';
import { advertiseAddress } from '../config/pki.ts';

const retryMs = 10_000;

const kubeconfigWith = (ca: string) => `apiVersion: v1
clusters:
- cluster:
    certificate-authority-data: ${btoa(ca)}
    server: https://${advertiseAddress.address}:${advertiseAddress.port}
  name: ""
contexts: null
current-context: ""
kind: Config
users: null
`;

export async function syncClusterInfo(client: RestClient, ca: string): Promise<void> {
  const kubeconfig = kubeconfigWith(ca);
  const existing = await client.get(configMaps, clusterInfoKey).catch(ignoreNotFound);
  const published = existing?.data?.['kubeconfig'] ?? '';
  const isUsersOwn = existing && withCa(published, ca) !== kubeconfig;
  if (isUsersOwn) return;

  // A copy of a sandbox has another CA.
  if (existing && published !== kubeconfig)
    await client.patch(configMaps, clusterInfoKey, 'application/merge-patch+json', { data: { kubeconfig } });

  const [info, role, binding] = clusterInfoObjects(kubeconfig);
  if (await getLive(client, role)) return;
  for (const object of [info, binding, role])
    await client.create(resourceOf(object), object).catch(ignoreAlreadyExists);
}

/** Retries until it succeeds or the signal aborts. */
export async function publishClusterInfo(client: RestClient, clock: Clock, ca: string, signal: AbortSignal) {
  while (!signal.aborted) {
    try {
      return await syncClusterInfo(client, ca);
    } catch {
      await sleep(clock, retryMs, signal).catch(() => {});
    }
  }
}
