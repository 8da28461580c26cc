// Makes the API requests of a control-plane machine's first boot. Each is retried until it succeeds, because the API
// server may not be up yet.

import type { Manifest } from '../../addons/addon.ts';
import { resourceOf } from '../../addons/manager/objects.ts';
import { type Clock, sleep } from '../../base/env/clock.ts';
import { configMaps, ignoreNotFound, isAlreadyExists, nodes, type RestClient } from '../../kubernetes/client/index.ts';
import { clusterInfoKey, withCa } from '../kubeadm-files/cluster-info.ts';
import { controlPlaneLabels } from '../kubeadm-files/objects.ts';

const mergePatch = 'application/merge-patch+json';
const backoff = { initialMs: 100, factor: 1.2, maxMs: 250 };

async function retryForever(clock: Clock, request: () => Promise<unknown>): Promise<void> {
  let delay = backoff.initialMs;
  while (true) {
    try {
      await request();
      return;
    } catch {
      await sleep(clock, delay);
      delay = Math.min(delay * backoff.factor, backoff.maxMs);
    }
  }
}

async function createOrPatch(client: RestClient, object: Manifest): Promise<void> {
  try {
    await client.create(resourceOf(object), object);
  } catch (error) {
    if (!isAlreadyExists(error)) throw error;
    // The user's own StorageClass of that name may differ in immutable fields.
    if (object.kind !== 'StorageClass') await client.patch(resourceOf(object), object.metadata, mergePatch, object);
  }
}

/** Creates the objects, and then labels the Node `name` as a control-plane node. */
export async function initializeNode(client: RestClient, clock: Clock, name: string, objects: Manifest[]) {
  for (const object of objects) await retryForever(clock, () => createOrPatch(client, object));
  const metadata = { labels: controlPlaneLabels };
  await retryForever(clock, () => client.patch(nodes, { name }, mergePatch, { metadata }));
}

/** Replaces the CA certificate in the cluster-info ConfigMap, if that exists. */
export function publishCa(client: RestClient, clock: Clock, certificate: string): Promise<void> {
  return retryForever(clock, async () => {
    const info = await client.get(configMaps, clusterInfoKey).catch(ignoreNotFound);
    const kubeconfig = withCa(info?.data?.['kubeconfig'] ?? '', certificate);
    if (info && kubeconfig) await client.patch(configMaps, info.metadata, mergePatch, { data: { kubeconfig } });
  });
}
