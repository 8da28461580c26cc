// Performs disruptions, all at once, on a simulated world or on a real cluster. Power is cut through the cluster's
// faults, and pods are deleted, drained and restarted by the real kubectl.
// Invariants: no request has a timeout, and all waiting is in cluster time, so it also works on a paused cluster.

import { type Clock, sleep } from '../../../base/env/clock.ts';
import { dilatedClock } from '../../../base/env/dilation/clock.ts';
import { compareStrings } from '../../../base/lib/compare-strings.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import { pods, RestClient, replicaSets, resourceQuotas, services } from '../../../kubernetes/client/index.ts';
import { createKubeconfig, runKubectl } from '../../../tools/kubectl/index.ts';
import { controlPlaneOutageMs, type Disruption } from '../report.ts';
import { keyOf, type ObjectName, type ScenarioNode } from '../scenario.ts';
import type { World } from '../simulation/world.ts';
import {
  brokenContainerOf,
  deletePodArgs,
  drainArgs,
  immediately,
  pinArgs,
  releaseCommands,
  rolloutArgs,
  uncordonArgs,
} from './command-line.ts';
import { EvictionLog, type RefusedEviction } from './evictions.ts';
import { lossesOf } from './losses.ts';
import { Owners } from './owners.ts';
import type { Release } from './releases.ts';
import { replicasManifest, replicasToTry, type ScaleUp } from './scaling.ts';
import { upgradeNodes } from './upgrade.ts';
import { resourceOf } from './workloads.ts';

/** A `World` or a `Cluster`. */
export type DisruptionTarget = Pick<World, 'fetch' | 'faults' | 'processes'> &
  ({ simulation: Clock } | { clock: { now(): number } });

export interface InjectOptions {
  /** The scenario's nodes. The control plane is lost for good with a quorum of its nodes. */
  nodes: readonly ScenarioNode[];
  /** Default: the target's cluster time. */
  clock?: Clock | undefined;
  /** Ends the drains. It also ends the control plane's outage at once. */
  signal?: AbortSignal | undefined;
  /** Called when the drained nodes change, and while an upgrade waits for its node. Neither can go on for ever. */
  onProgress?: ((drainedNodes: ReadonlySet<string>) => void) | undefined;
}

export interface Injection {
  /**
   * Resolves when the drains have ended and the control plane has been started again, or on abort. It stays pending
   * while a budget blocks a drain. It rejects if a command fails, other than by a refused eviction.
   */
  readonly done: Promise<void>;
  /** The evictions whose last attempt was refused. */
  refusedEvictions(): RefusedEviction[];
  /** Whether a drain is still evicting pods or waiting for them. */
  isDraining(): boolean;
  /** The nodes whose drain has begun, and that have not been uncordoned since. */
  drainedNodes(): ReadonlySet<string>;
  /** Whether an upgrade is between the drain of a node and its next step. */
  isUpgradingNode(): boolean;
  /** Whether a deletion or an edit has yet to be accepted by the API server. */
  isSubmitting(): boolean;
  /** Whether `done` has rejected. */
  hasFailed(): boolean;
}

/** Long enough for endpoints to follow a deletion, and too short for a new pod to become ready. */
const endpointLagMs = 500;

/** Returns at once. Nodes and the control plane are already powered off by then. */
export function injectDisruptions(
  target: DisruptionTarget,
  disruptions: readonly Disruption[],
  options: InjectOptions,
): Injection {
  const { signal } = options;
  const clock = options.clock ?? clockOf(target);
  const losses = lossesOf(disruptions, options.nodes);
  const evictions = new EvictionLog();
  const fetch = evictions.observe((path, init) => target.fetch(path, init));
  const client = new RestClient({ fetch, server: '', userAgent: 'whatif' });
  let activeDrains = 0;
  let activeRequests = 0;
  let isUpgrading = false;
  let hasFailed = false;
  const drained = new Set<string>();
  const reportProgress = () => options.onProgress?.(drained);

  /** Every file that the command reads has the content `manifest`. */
  async function kubectl(args: string[], manifest?: string): Promise<void> {
    let errors = '';
    const exitCode = await runKubectl(args, {
      fetch,
      clock,
      signal,
      config: createKubeconfig(),
      files: { read: async () => manifest, list: async () => undefined },
      stdout: () => {},
      stderr: (text) => {
        errors += text;
      },
    });
    if (exitCode !== 0) throw new Error(`kubectl ${args.join(' ')} failed: ${errors.trim()}`);
  }

  async function drain(node: string): Promise<boolean> {
    activeDrains++;
    drained.add(node);
    reportProgress();
    try {
      await kubectl(drainArgs(node));
      return true;
    } catch (error) {
      // kubectl gives up on a pod with several budgets. That is a result.
      if (evictions.refused().length === 0) throw error;
      return false;
    } finally {
      activeDrains--;
    }
  }

  async function uncordon(node: string): Promise<void> {
    await kubectl(uncordonArgs(node));
    drained.delete(node);
    reportProgress();
  }

  async function upgrade(nodes: readonly string[]): Promise<void> {
    isUpgrading = true;
    await upgradeNodes(nodes, { client, clock, signal, drain, uncordon, onWait: reportProgress }).finally(() => {
      isUpgrading = false;
    });
  }

  async function deletePods(workload: ObjectName, count: number, flags: string[] = []): Promise<void> {
    const chosen = (await podsOf(client, workload, signal)).slice(0, count);
    const deletions = chosen.map(({ metadata }) => deletePodArgs({ ...workload, kind: 'Pod', name: metadata.name }));
    await Promise.all(deletions.map((args) => kubectl([...args, ...flags, '--wait=false'])));
  }

  /** The old pods can admit replacements until they have left the EndpointSlices, which after a power cut they cannot. */
  async function loseAllPods(workload: ObjectName): Promise<void> {
    const deleteAll = () => deletePods(workload, Number.POSITIVE_INFINITY, immediately);
    await deleteAll();
    await sleep(clock, endpointLagMs, signal);
    await deleteAll();
  }

  async function release(disruption: Release): Promise<void> {
    const { items } = await client.list(services, disruption.workload.namespace, { signal });
    for (const args of releaseCommands(disruption, items)) await kubectl(args);
  }

  /** Sends the patch of `kubectl set image`, which would first download the OpenAPI document to compute it. */
  async function breakImage(workload: ObjectName): Promise<void> {
    const resource = resourceOf(workload.kind);
    const container = brokenContainerOf(await client.get(resource, workload, { signal }));
    const patch = { spec: { template: { spec: { containers: [container] } } } };
    await client.patch(resource, workload, 'application/strategic-merge-patch+json', patch, { signal });
  }

  async function scaleUp(disruption: ScaleUp): Promise<void> {
    const { workload, autoscaler } = disruption;
    const quotas = await client.list(resourceQuotas, workload.namespace, { signal });
    const { spec } = await client.get(resourceOf(workload.kind), workload, { signal });
    const claims = spec?.volumeClaimTemplates ?? [];
    const replicas = replicasToTry(disruption, await podsOf(client, workload, signal), claims, quotas.items);
    await kubectl(pinArgs(autoscaler, replicas));
  }

  function apply({ manifests }: Extract<Disruption, { type: 'applyAgain' }>): Promise<void> {
    const items = manifests.map(({ workload, replicas }) => replicasManifest(workload, replicas));
    return kubectl(['apply', '-f', 'manifests.json'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  }

  async function loseControlPlane(): Promise<void> {
    const processes = target.processes().filter(({ role }) => role !== 'node');
    for (const { name } of processes) target.faults.kill(name);
    if (losses.controlPlane === 'permanent') return;
    await sleep(clock, controlPlaneOutageMs, signal).finally(() => {
      for (const { name } of processes) target.faults.start(name);
    });
  }

  const actions: Promise<unknown>[] = [];
  function submit(request: Promise<void>): void {
    activeRequests++;
    actions.push(request.finally(() => activeRequests--));
  }

  for (const node of losses.nodes) target.faults.kill(node);
  if (losses.controlPlane !== 'none') actions.push(loseControlPlane());
  for (const disruption of disruptions) {
    if (disruption.type === 'drainNode') actions.push(drain(disruption.node));
    if (disruption.type === 'upgradeNodes') actions.push(upgrade(disruption.nodes));
    if (disruption.type === 'rollout') submit(kubectl(rolloutArgs(disruption.workload)));
    if (disruption.type === 'release') submit(release(disruption));
    if (disruption.type === 'loseAllPods') submit(loseAllPods(disruption.workload));
    if (disruption.type === 'scaleToMaximum') submit(scaleUp(disruption));
    if (disruption.type === 'scaleToMinimum') submit(kubectl(pinArgs(disruption.autoscaler, disruption.replicas)));
    if (disruption.type === 'applyAgain') submit(apply(disruption));
    if (disruption.type === 'badRollout') submit(breakImage(disruption.workload));
  }
  const deletedFrom = disruptions.flatMap((each) => (each.type === 'deletePod' ? [each.workload] : []));
  for (const repeats of Map.groupBy(deletedFrom, keyOf).values()) submit(deletePods(repeats[0]!, repeats.length));

  const done = Promise.all(actions).then(
    () => {},
    (error) => {
      hasFailed = !signal?.aborted;
      if (hasFailed) throw error;
    },
  );
  return {
    done,
    refusedEvictions: () => evictions.refused(),
    isDraining: () => activeDrains > 0,
    drainedNodes: () => drained,
    isUpgradingNode: () => isUpgrading && activeDrains === 0,
    isSubmitting: () => activeRequests > 0,
    hasFailed: () => hasFailed,
  };
}

/** The workload's pods in the order of their deletion: ready ones first, then by name. */
async function podsOf(client: RestClient, workload: ObjectName, signal: AbortSignal | undefined): Promise<Pod[]> {
  const { kind, namespace, name } = workload;
  const sets = kind === 'Deployment' ? (await client.list(replicaSets, namespace, { signal })).items : [];
  const owners = new Owners(sets);
  const { items } = await client.list(pods, namespace, { signal });
  const belongs = (pod: Pod) =>
    kind === 'Pod' ? pod.metadata.name === name : owners.workloadOf(pod) === keyOf(workload);
  return items
    .filter((pod) => belongs(pod) && !pod.metadata.deletionTimestamp)
    .sort((a, b) => Number(isReady(b)) - Number(isReady(a)) || compareStrings(a.metadata.name, b.metadata.name));
}

const pollIntervalMs = 50;

/** A real cluster's clock has no timers, and can be paused or sped up, so it is polled. */
function clockOf(target: DisruptionTarget): Clock {
  if ('simulation' in target) return target.simulation;
  const now = () => target.clock.now();
  return {
    now,
    after(milliseconds, callback) {
      const due = now() + milliseconds;
      let cancel = dilatedClock.after(0, poll);
      function poll() {
        if (now() >= due) callback();
        else cancel = dilatedClock.after(pollIntervalMs, poll);
      }
      return () => cancel();
    },
  };
}
