// Publishes kube-public/cluster-info in a cluster that kubeadm does not initialize.
// Invariant: the ConfigMap, its Role and the binding are created only if all are absent, so deleting one persists.

import { getLive, resourceOf } from '../../addons/manager/objects.ts';
import { type Clock, sleep } from '../../base/env/clock.ts';
import type { ConfigMap } from '../../kubernetes/api/generated/types.ts';
import { configMaps, ignoreAlreadyExists, ignoreNotFound, type RestClient } from '../../kubernetes/client/index.ts';
import { advertiseAddress } from '../config/pki.ts';
import { clusterInfoKey, clusterInfoObjects, withCa } from '../kubeadm-files/cluster-info.ts';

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

async function retry<T>(clock: Clock, signal: AbortSignal, request: () => Promise<T>): Promise<T> {
  while (true) {
    try {
      return await request();
    } catch {
      await sleep(clock, retryMs, signal);
    }
  }
}

/** Retries each request until it succeeds, and rejects if the signal aborts meanwhile. */
export async function publishClusterInfo(client: RestClient, clock: Clock, ca: string, signal: AbortSignal) {
  const retrying = <T>(request: () => Promise<T>) => retry(clock, signal, request);
  const kubeconfig = kubeconfigWith(ca);
  const objects = clusterInfoObjects(kubeconfig);
  const live = await retrying(() => Promise.all(objects.map((object) => getLive(client, object))));
  if (!live.some(Boolean)) {
    for (const object of objects) {
      await retrying(() => client.create(resourceOf(object), object).catch(ignoreAlreadyExists));
    }
    return;
  }

  // A copy of a sandbox has another CA. A kubeconfig that differs in more than that is the learner's own.
  const published = (live[0] as ConfigMap | undefined)?.data?.['kubeconfig'] ?? '';
  if (published === kubeconfig || withCa(published, ca) !== kubeconfig) return;
  const patch = { data: { kubeconfig } };
  await retrying(() =>
    client.patch(configMaps, clusterInfoKey, 'application/merge-patch+json', patch).catch(ignoreNotFound),
  );
}
