// Removes the objects of every self-test, including those of a run that was killed.

import { type Clock, sleep } from '../../../../base/env/clock.ts';
import type { Cluster } from '../../../../cluster/cluster.ts';
import type { Namespace } from '../../../../kubernetes/api/generated/types.ts';
import {
  events,
  ignoreNotFound,
  namespaces,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  services,
} from '../../../../kubernetes/client/index.ts';
import { selfTestLabel } from './objects.ts';
import { TestApi } from './test-api.ts';

const requestTimeoutMs = 3000;
const volumeTimeoutMs = 10_000;
const pollMs = 100;

/**
 * Resolves when the containers and the Docker volume are gone, or after about 10 s. The cluster does the rest. Never
 * rejects: the next run removes what this one could not.
 */
export async function cleanUpSelfTest(cluster: Pick<Cluster, 'fetch'>, clock: Clock): Promise<void> {
  const api = new TestApi(cluster, clock, requestTimeoutMs, new AbortController().signal);
  const found = await api.client.list(namespaces, '', { labelSelector: selfTestLabel }).catch(() => undefined);
  await Promise.allSettled((found?.items ?? []).map((namespace) => remove(api, namespace)));
}

async function remove(api: TestApi, namespace: Namespace): Promise<void> {
  const { client } = api;
  const { name } = namespace.metadata;
  if (isEmptyButStuck(namespace)) {
    await client.updateSubresource(namespaces, { ...namespace, spec: { finalizers: [] } }, 'finalize');
    return;
  }
  const claims = await client.list(persistentVolumeClaims, name);
  if (!namespace.metadata.deletionTimestamp) await client.delete(namespaces, { name });
  // The namespace controller would begin only after 5 s.
  for (const resource of [services, pods, persistentVolumeClaims]) await client.deleteCollection(resource, name);
  for (const { spec } of claims.items) if (spec.volumeName) await forgetVolume(api, spec.volumeName);
}

/** An APIService that is unavailable keeps every namespace terminating. */
const isEmptyButStuck = ({ status }: Namespace) =>
  status?.conditions?.some(({ type, status }) => type === 'NamespaceContentRemaining' && status === 'False');

/** Waits until the PersistentVolume is gone, and deletes its Events, which are in the learner's namespace. */
async function forgetVolume(api: TestApi, name: string): Promise<void> {
  await api.within(volumeTimeoutMs, async (signal) => {
    while (await api.client.get(persistentVolumes, { name }).catch(ignoreNotFound))
      await sleep(api.clock, pollMs, signal);
  });
  await api.client.deleteCollection(events, 'default', {}, { fieldSelector: `involvedObject.name=${name}` });
}
