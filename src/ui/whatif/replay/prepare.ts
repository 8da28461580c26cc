// Brings a replay's cluster to the moment just before the disruption: the pods that were Ready in the experiment are
// Ready again, and serve. The clock is fast-forwarded meanwhile.

import { type Clock, sleep } from '../../../base/env/clock.ts';
import { monotonic } from '../../../base/lib/async/date-steps.ts';
import { stopsAt } from '../../../base/trace/stops.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import type { StartingState } from '../../../experiments/whatif/experiment/simulator.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import { hasRunTime } from '../../../kubernetes/api/helpers/simulated-timing.ts';
import { pods, RestClient } from '../../../kubernetes/client/index.ts';
import { maxRestarts } from '../../../kubernetes/controllers/shared/pods.ts';
import { nodeProcesses, servingOn } from './serving-pods.ts';

type Target = Pick<Cluster, 'clock' | 'fetch' | 'inspect' | 'onProcesses' | 'processes' | 'trace'>;

export interface Readiness {
  ready: number;
  wanted: number;
}

// In cluster ms.
const firstStepMs = 1000;
const maxStepMs = 20_000;
/** For the statuses that follow the pods', such as those of EndpointSlices and PodDisruptionBudgets. */
const propagationMs = 3000;
/** Allowed beyond the time that the pods took in the experiment. */
const graceMs = 60_000;

function expectationsOf({ entries, now }: StartingState) {
  const objects = entries.map(({ value }) => JSON.parse(value));
  const readyPods: Pod[] = objects.filter((each) => each.kind === 'Pod' && isReady(each));
  const ages = readyPods.map(({ metadata }) => now - Date.parse(metadata.creationTimestamp ?? ''));
  const minReadySeconds: number[] = objects.map(({ spec }) => spec?.minReadySeconds ?? 0);
  return {
    uids: new Set(readyPods.map(({ metadata }) => metadata.uid)),
    timeoutMs: Math.max(0, ...ages) + graceMs,
    minReadyMs: Math.max(0, ...minReadySeconds) * 1000,
  };
}

export async function processesStarted(cluster: Pick<Cluster, 'onProcesses'>): Promise<void> {
  let unsubscribe = () => {};
  await new Promise<void>((resolve) => {
    unsubscribe = cluster.onProcesses((all) => {
      if (all.every(({ state }) => state !== 'starting')) resolve();
    });
  });
  unsubscribe();
}

const pollMs = 100;

/** For a replay that must not run ahead of its measurement. */
export async function apiServerStarted(cluster: Target, signal?: AbortSignal): Promise<void> {
  const client = new RestClient({ fetch: cluster.fetch, server: '', userAgent: 'whatif' });
  await processesStarted(cluster);
  while (!(await client.list(pods, '', { signal }).catch(() => undefined))) {
    signal?.throwIfAborted();
    await cluster.clock.fastForward(pollMs);
  }
}

/** After a reload, a pod's status says Ready until its kubelet has noticed that the containers are gone. */
function isReadySince(pod: Pod, time: number): boolean {
  const hasStarted = ({ state }: { state?: { running?: { startedAt?: string } } }) =>
    Date.parse(state?.running?.startedAt ?? '') >= time;
  return isReady(pod) && (pod.status?.containerStatuses ?? []).every(hasStarted);
}

async function servingPods(cluster: Target): Promise<Set<string | undefined>> {
  const running = nodeProcesses(cluster).filter(({ state }) => state === 'running');
  const lists = await Promise.all(running.map(({ name }) => servingOn(cluster, name).catch(() => undefined)));
  return new Set(lists.flatMap((uids) => uids ?? []));
}

interface PrepareOptions {
  signal?: AbortSignal;
  onProgress?(readiness: Readiness): void;
}

/** Resolves with whether the pods are as in the experiment. It does not wait for pods that were deleted or have failed. */
export async function prepareReplay(
  cluster: Target,
  state: StartingState,
  { signal, onProgress }: PrepareOptions = {},
): Promise<boolean> {
  const { uids, timeoutMs, minReadyMs } = expectationsOf(state);
  const client = new RestClient({ fetch: cluster.fetch, server: '', userAgent: 'whatif' });
  const bootTime = cluster.trace.events({ gates: ['process'] })[0]?.time ?? 0;
  // API timestamps are in whole seconds.
  const since = Math.floor(bootTime / 1000) * 1000;
  await processesStarted(cluster);
  const deadline = monotonic(cluster.clock) + timeoutMs;
  let ready = 0;
  for (let stepMs = firstStepMs; monotonic(cluster.clock) < deadline; stepMs = Math.min(2 * stepMs, maxStepMs)) {
    signal?.throwIfAborted();
    // The API server may not be serving yet.
    const list = await client.list(pods, '', { signal }).catch(() => undefined);
    const remaining = list?.items.filter(
      ({ metadata, status }) => uids.has(metadata.uid) && status?.phase !== 'Failed',
    );
    const serving = await servingPods(cluster);
    // A container that its liveness probe kills during start-up never serves, and neither does a task.
    const hasStartedUp = (pod: Pod) => serving.has(pod.metadata.uid) || maxRestarts(pod) > 0 || hasRunTime(pod);
    ready = remaining?.filter((pod) => isReadySince(pod, since) && hasStartedUp(pod)).length ?? 0;
    onProgress?.({ ready, wanted: uids.size });
    if (ready === remaining?.length) break;
    await cluster.clock.fastForward(stepMs);
  }
  signal?.throwIfAborted();
  await cluster.clock.fastForward(minReadyMs + propagationMs);
  signal?.throwIfAborted();
  return ready === uids.size;
}

const quietMs = 1000;
/** A pod that keeps crashing never lets the cluster rest. */
const maxQuietChecks = 8;

/** Waits for the end of the controllers' start-up work, such as installing add-ons, or that would be the first steps. */
export async function untilQuiet({ trace }: Target, timers: Clock, signal: AbortSignal): Promise<void> {
  let hasActed = true;
  const unsubscribe = trace.subscribe((events) => {
    hasActed ||= events.some((event) => stopsAt({}, event));
  });
  try {
    for (let checks = 0; hasActed && checks < maxQuietChecks; checks++) {
      hasActed = false;
      await sleep(timers, quietMs, signal);
    }
  } finally {
    unsubscribe();
  }
}
