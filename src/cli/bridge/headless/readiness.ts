// Waits until a cluster without a page can be used. Each wait ends early if its signal is aborted.

import type { AddonReport } from '../../../addons/manager/operations.ts';
import { type Clock, sleep } from '../../../base/env/clock.ts';
import { loadModule } from '../../../base/env/load-module.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import { allNodes } from '../../../cluster/config/config.ts';
import type { Node } from '../../../kubernetes/api/generated/types.ts';

export interface Wait {
  cluster: Pick<Cluster, 'config' | 'fetch'>;
  /** Cluster time. */
  clock: Clock;
  signal: AbortSignal;
}

const maxPollMs = 25;
const addonPollMs = 100;
const timeoutMs = 120_000;
const notReadyTaint = 'node.kubernetes.io/not-ready';

/** Polls until there is no problem. Rejects with one that lasts too long. */
async function poll({ clock, signal }: Wait, findProblem: () => Promise<string | undefined>): Promise<void> {
  const deadline = monotonic(clock) + timeoutMs;
  for (let attempt = 1; !signal.aborted; attempt++) {
    const problem = await findProblem();
    if (problem === undefined) return;
    if (monotonic(clock) > deadline) throw new Error(problem);
    await sleep(clock, Math.min(attempt, maxPollMs));
  }
}

async function read<T>({ cluster }: Wait, path: string): Promise<T | undefined> {
  const response = await cluster.fetch(path);
  const object = (await response.json()) as T;
  return response.ok ? object : undefined;
}

/**
 * Resolves when every node is Ready and has lost its taint, as far as `controllers` let it. A status from before
 * `startedAt`, as in a data directory, does not count.
 */
export async function waitForNodes(wait: Wait, startedAt: number, controllers?: readonly string[]): Promise<void> {
  const getsPodCidr = controllers?.includes('node-ipam-controller') ?? true;
  const losesTaint = controllers?.includes('node-lifecycle-controller') ?? true;
  for (const { name } of allNodes(wait.cluster.config))
    await poll(wait, async () => {
      const node = await read<Node>(wait, `/api/v1/nodes/${name}`);
      const ready = node?.status?.conditions?.find(({ type }) => type === 'Ready');
      const isCurrent = Date.parse(ready?.lastHeartbeatTime ?? '') >= Math.floor(startedAt / 1000) * 1000;
      if (isCurrent && !getsPodCidr) return undefined;
      if (!isCurrent || ready?.status !== 'True')
        return `node ${name} did not become Ready: ${(isCurrent && ready?.message) || 'it has not reported its status'}`;
      const isTainted = losesTaint && node?.spec?.taints?.some(({ key }) => key === notReadyTaint);
      return isTainted ? `node ${name} kept the taint ${notReadyTaint}` : undefined;
    });
}

/** Pods are refused until it exists. */
export async function waitForServiceAccount(wait: Wait, controllers?: readonly string[]): Promise<void> {
  if (controllers?.includes('serviceaccount-controller') === false) return;
  const path = '/api/v1/namespaces/default/serviceaccounts/default';
  await poll(wait, async () => ((await read(wait, path)) ? undefined : 'the default ServiceAccount was not created'));
}

/** Includes their dependencies. Rejects with a message for the user. */
export async function waitForEnabledAddons(
  { cluster, clock, signal }: Wait,
  names: readonly string[],
  onProgress?: (report: AddonReport) => void,
): Promise<void> {
  if (names.length === 0) return;
  const { addonClient, waitForAddons } = await loadModule(() => import('../../../addons/manager/operations.ts'));
  const { withDependencies } = await loadModule(() => import('../../../addons/registry.ts'));
  await waitForAddons(addonClient(cluster.fetch), withDependencies(names), ['Ready'], {
    now: () => monotonic(clock),
    sleep: () => sleep(clock, addonPollMs, signal),
    timeoutMs,
    onProgress,
  }).catch((error) => {
    if (!signal.aborted) throw error;
  });
}
