// Waits until a cluster of Docker nodes has created its default ServiceAccount, StorageClass and IngressClass.
// Admission reads these when an object is created, so an object that is created earlier would lack its default.

import { addons } from '../../../addons/registry.ts';
import { type Clock, sleep, timeoutSignal } from '../../../base/env/clock.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import { addonStatePath, addonStatusOf } from '../../../kubernetes/api/addon-state.ts';
import type { ConfigMap } from '../../../kubernetes/api/generated/types.ts';
import { diskDriver } from '../../../kubernetes/client/component-helpers/disk-driver.ts';

const pollMs = 25;
const timeoutMs = 30_000;
const timeoutWarning =
  'Warning: the default StorageClass and IngressClass may not exist yet. Check with: kubectl get storageclass,ingressclass';

/** Never rejects, because the cluster is usable without them. Resolves with a warning if it times out. */
export async function waitForDefaultObjects(
  api: Pick<Cluster, 'fetch'>,
  clock: Clock,
  interrupt: AbortSignal,
): Promise<string | undefined> {
  const { signal, cancel } = timeoutSignal(clock, timeoutMs, interrupt);
  const get = async (path: string) => {
    const response = await api.fetch(path, { signal });
    const object: unknown = await response.json();
    return response.ok ? object : undefined;
  };
  while (!signal.aborted && !(await haveInstallersRun(get).catch(() => false)))
    await sleep(clock, pollMs, signal).catch(() => {});
  cancel();
  return signal.aborted && !interrupt.aborted ? timeoutWarning : undefined;
}

/** Users may delete the classes, so this checks the CSIDriver and the add-ons' status, which are written after them. */
async function haveInstallersRun(get: (path: string) => Promise<unknown>): Promise<boolean> {
  if (!(await get('/api/v1/namespaces/default/serviceaccounts/default'))) return false;
  if (!(await get(`/apis/storage.k8s.io/v1/csidrivers/${diskDriver}`))) return false;
  const addonState = (await get(addonStatePath)) as ConfigMap | undefined;
  // An on-demand add-on installs its class before anything uses it.
  const statuses = addons.filter(({ onDemand }) => onDemand).map(({ name }) => addonStatusOf(addonState, name));
  return statuses.every(({ completedGeneration, error }) => completedGeneration !== undefined || error !== undefined);
}
