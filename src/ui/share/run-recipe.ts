// Replays a recipe's actions on a new cluster.
//
// Machines differ in speed, so each action waits for the recorded number of ready pods, not the recorded delay. During
// a fault the delay matters for Lease expiry and eviction, so the clock is fast-forwarded.

import { withDependencies } from '../../addons/registry.ts';
import { isSystemNamespace } from '../../addons/system-namespaces.ts';
import { loadModule } from '../../base/env/load-module.ts';
import { monotonic } from '../../base/lib/async/date-steps.ts';
import { attempt, messageOf } from '../../base/lib/errors.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { nodeOfProcess } from '../../cluster/config/config.ts';
import type { Action, FaultState, RecipeSteps } from '../../cluster/sandbox/sandbox-recipe.ts';
import { restoreHeader } from '../../kubernetes/api/endpoints/restore.ts';
import type { Node, Pod } from '../../kubernetes/api/generated/types.ts';
import { isReady } from '../../kubernetes/api/helpers/readiness.ts';
import { collect } from '../../tools/kubectl/collect.ts';
import type { KubectlIo } from '../../tools/kubectl/io.ts';
import type { KubeObject } from '../../tools/kubectl/object.ts';
import { addonLinkSteps } from '../addons/registry.ts';
import type { KubectlModule } from '../state/kubectl.ts';
import { describeFaults } from './contents.ts';

export interface RecipeContext {
  cluster: Pick<Cluster, 'config' | 'clock' | 'faults' | 'fetch' | 'processes'>;
  kubectlModule: Pick<KubectlModule, 'runKubectl'>;
  /** Its timers use wall-clock time. */
  io: Omit<KubectlIo, 'stdout' | 'stderr'>;
}

// The longest waits, in cluster ms.
const readinessTimeout = 120_000;
const dependencyTimeout = 45_000;
const controllerReactionTime = 2000;
const evictionTimeout = 420_000;
/** In ms of dilated time, which also runs while the cluster is paused. */
const pollInterval = 400;
/** Cluster ms allowed for scheduling pods before a fault is injected. */
const headStart = 10_000;

const lastApplied = 'kubectl.kubernetes.io/last-applied-configuration';

/** Requests are not replayed, so the pods that they caused would never appear. */
const scalesWithRequests = ({ metadata }: Pod) =>
  addonLinkSteps.some(({ transientPodLabel }) => metadata.labels?.[transientPodLabel] !== undefined);

export const readyPods = (pods: readonly Pod[]): number =>
  pods.filter(
    (pod) =>
      isReady(pod) &&
      !pod.metadata.deletionTimestamp &&
      !isSystemNamespace(pod.metadata.namespace) &&
      !scalesWithRequests(pod),
  ).length;

/** The beginning of a recipe and its actions, as one list. */
export function actionsOf({ manifests, faults, actions = [] }: RecipeSteps): Action[] {
  return [
    ...(manifests.trim() ? [{ after: 0, ready: 0, apply: manifests }] : []),
    ...(describeFaults(faults).length > 0 ? [{ after: headStart, ready: 0, faults }] : []),
    ...actions,
  ];
}

/** Waits for all nodes, so that the first pods are not all scheduled to the fastest one. */
export async function nodesJoined(context: RecipeContext): Promise<void> {
  const wanted = context.cluster.processes().filter(({ role }) => role === 'node').length;
  const takesPods = (node: Node) => isReady(node) && !node.spec?.taints?.some(({ key }) => key.endsWith('/not-ready'));
  const { networking, addons } = context.cluster.config;
  // Without a network add-on, nodes register but never become Ready.
  const hasNetworkAddon = withDependencies(addons ?? []).some(({ podNetwork }) => podNetwork);
  const hasJoined = networking.disableDefaultCNI && !hasNetworkAddon ? () => true : takesPods;
  await until(
    context,
    readinessTimeout,
    async () => (await list<Node>(context, 'nodes')).filter(hasJoined).length >= wanted,
  );
}

/** Runs an action. Resolves with its errors, or ''. */
export async function runAction(context: RecipeContext, action: Action): Promise<string> {
  const { clock } = context.cluster;
  const { after, ready, apply, remove, faults } = action;
  const startTime = monotonic(clock);
  const remainingDelay = () => startTime + Math.min(after, evictionTimeout) - monotonic(clock);
  const areReady = async () => readyPods(await list<Pod>(context, 'pods')) >= ready;
  const initialDelay = Math.min(after, faults ? headStart : controllerReactionTime);
  await until(context, initialDelay, async () => false);
  if (ready > 0) {
    // The wait is limited by the recorded delay, because a crashing pod may have been ready only briefly.
    const readyTimeout = Math.min(readinessTimeout, 20_000 + 3 * after);
    await until(context, readyTimeout, areReady);
  }
  const hasActiveFaults = describeFaults(activeFaults(context.cluster)).length > 0;
  if (hasActiveFaults && remainingDelay() > 0) await clock.fastForward(remainingDelay());
  if (faults) setFaults(context.cluster, faults);
  if (apply) await recordBaseline(context, apply);
  const errors = [
    apply && (await runWithRetries(context, ['apply', '--force', '--timeout=45s'], apply)),
    remove && (await runWithRetries(context, ['delete', '--wait=false', '--ignore-not-found'], remove)),
  ];
  for (const { apiVersion, load } of addonLinkSteps) {
    if (!apply?.includes(`apiVersion: ${apiVersion}`)) continue;
    const { isSettled } = await loadModule(load);
    await until(context, dependencyTimeout, () => isSettled(context.io.fetch).catch(() => false));
  }
  return errors.filter(Boolean).join('\n');
}

/** Injects the faults that were active after the `completed` actions, since a reload clears them. */
export function restoreFaults({ cluster }: RecipeContext, completed: readonly Action[]): void {
  const faults = completed.findLast((action) => action.faults)?.faults;
  if (faults) setFaults(cluster, faults);
}

function activeFaults(cluster: RecipeContext['cluster']): FaultState {
  return {
    killed: cluster
      .processes()
      .flatMap(({ name, state }) => (state === 'killed' && !nodeOfProcess(cluster.config, name) ? name : [])),
    cuts: [...cluster.faults.cuts],
    troubles: Object.fromEntries(cluster.faults.troubles ?? []),
    router: cluster.faults.router,
  };
}

function setFaults(cluster: RecipeContext['cluster'], { killed, cuts, troubles = {}, router = {} }: FaultState): void {
  const { faults } = cluster;
  const current = activeFaults(cluster);
  for (const cut of current.cuts) if (!cuts.some(({ a, b }) => a === cut.a && b === cut.b)) faults.heal(cut.a, cut.b);
  for (const name of Object.keys({ ...current.troubles, ...troubles })) faults.setTrouble(name, troubles[name] ?? {});
  for (const name of current.killed) if (!killed.includes(name)) faults.start(name);
  for (const name of killed) if (!current.killed.includes(name)) faults.kill(name);
  for (const { a, b } of cuts) faults.cut(a, b);
  faults.setRouter(router);
}

function kubectl(context: RecipeContext, command: readonly string[], manifests: string) {
  const name = 'shared.yaml';
  const fetch: KubectlIo['fetch'] = (path, init) => {
    const headers = new Headers(init?.headers);
    headers.set(restoreHeader, 'true');
    return context.io.fetch(path, { ...init, headers: Object.fromEntries(headers) });
  };
  const io = { ...context.io, fetch, files: { read: async () => manifests, list: async () => [name] } };
  return collect((all) => context.kubectlModule.runKubectl([...command, '-f', name], all), io).catch((error) => ({
    exitCode: 1,
    stdout: '',
    stderr: messageOf(error),
  }));
}

/**
 * A recipe's manifests are whole: they omit only defaults. But kubectl resets an omitted field only if it has applied
 * that field before. So an object that the cluster created itself, such as CoreDNS, is first applied as it is.
 */
async function recordBaseline(context: RecipeContext, manifests: string): Promise<void> {
  const { stdout } = await kubectl(context, ['get', '--ignore-not-found', '--output=json'], manifests);
  const found = attempt(() => JSON.parse(stdout));
  const existing: KubeObject[] = found ? (found.items ?? [found]) : [];
  const unapplied = existing.filter(({ metadata }) => !metadata.annotations?.[lastApplied]);
  if (unapplied.length === 0) return;
  const { baselineOf } = await loadModule(() => import('../../tools/kubectl/export/changes.ts'));
  await kubectl(context, ['apply'], baselineOf(unapplied));
}

/** Retries kubectl until it succeeds or times out. Returns the last error, or ''. */
async function runWithRetries(context: RecipeContext, command: readonly string[], manifests: string): Promise<string> {
  let lastError = '';
  await until(context, dependencyTimeout, async () => {
    const { exitCode, stderr } = await kubectl(context, command, manifests);
    lastError = exitCode === 0 ? '' : stderr.trim();
    // An earlier object of the same name may still be terminating.
    return exitCode === 0 && !stderr.includes('currently being deleted');
  });
  return lastError;
}

async function list<T>({ cluster }: RecipeContext, plural: string): Promise<T[]> {
  const read = async () => ((await (await cluster.fetch(`/api/v1/${plural}`)).json()) as { items?: T[] }).items;
  return (await read().catch(() => undefined)) ?? [];
}

/** Polls until `condition` returns true or the timeout passes on the cluster's clock. */
async function until(
  { cluster, io }: RecipeContext,
  timeoutMs: number,
  condition: () => Promise<boolean>,
): Promise<void> {
  const end = monotonic(cluster.clock) + timeoutMs;
  while (!(await condition()) && monotonic(cluster.clock) < end)
    await new Promise<void>((resolve) => io.clock.after(pollInterval, resolve));
}
