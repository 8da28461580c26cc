// Decides when an experiment is over: nothing has changed for a moment, and no timer of Kubernetes is still running
// that could change a pod.
//
// Controllers react to a write within milliseconds, so every longer pause is one of the timers below. Only pods that
// are not yet stable are examined.

import type { ContainerStatus, Node } from '../../api/generated/types.ts';
import { isPodTerminal } from '../../api/helpers/phase.ts';
import { isReady } from '../../api/helpers/readiness.ts';
import { claimKeysOf } from '../../client/index.ts';
import { readySince } from '../../controllers/shared/pods.ts';
import { getOrInsert } from '../../lib/maps.ts';
import { controlPlaneOutageMs, horizonMs } from '../report.ts';
import type { Losses } from './losses.ts';
import type { TrackedPod } from './meter.ts';
import { cannotStart, evictionTime, startupBoundMs, timeOf } from './pod-waits.ts';

const quietMs = 2000;
/** Added to a time that is read from an object. Timestamps have whole seconds. */
const marginMs = 5000;
/** After this many of a workload's pods are rejected while nothing else changes, so will all the others be. */
const maxRejections = 3;

/** Upper bounds, each from the last change. */
const waits = {
  /** kubectl retries a refused eviction every 5 s. */
  drain: 7000,
  /** The scheduler's longest back-off is 10 s. */
  scheduling: 12_000,
  /** The node controller's grace period is 50 s. */
  nodeFailure: 90_000,
  /** It taints one node every 10 s or, if most of a small zone is down, none. */
  nodeTaint: 20_000,
  /** The attach-detach controller forces a detach after this time. */
  forcedDetach: 6 * 60_000,
  /** A kubelet's watch backs off for up to a minute, and again after it finds its resourceVersion expired. */
  controlPlaneRecovery: 130_000,
  /** A simulation lets a controller replace a rejected pod every 5 s. */
  rejectedPod: 10_000,
  /** Nothing will change without a control plane. This is only how long that is observed. */
  withoutControlPlane: 60_000,
  /** A quota notices that a pod on a lost node no longer counts only at its next resync. */
  quotaResync: 5 * 60_000,
  /** A controller's longest back-off after a quota has refused its pod. */
  quotaRetry: 1000_000,
};

export interface ActivityOptions {
  now(): number;
  losses: Losses;
  nodes: readonly Node[];
  pods: Iterable<Readonly<TrackedPod>>;
  minReadySecondsOf(workload: string): number;
  isDraining(): boolean;
  /** Whether a workload lacks pods that a quota may have refused. */
  awaitsQuota(): boolean;
}

export class Activity {
  /** The number of changes that may lead to others. */
  changes = 0;
  readonly #options: ActivityOptions;
  #horizon: number;
  /** The pods that have been healthy. Each one more moves the horizon, so that a long rollout can complete. */
  readonly #started = new Set<Readonly<TrackedPod>>();
  /** Each of two disruptions may replace every pod. Any more belong to a cycle, which must not run for ever. */
  readonly #maxStarted: number;
  /** While the control plane is down or recovering, it lies in the future. */
  #lastChange: number;
  readonly #lostNodes = new Map<string, Node>();
  readonly #unstable: Set<Readonly<TrackedPod>>;
  /** Pods that will never work. Their restarts and failed pulls are not changes. */
  readonly #hopeless = new Set<Readonly<TrackedPod>>();
  /** Pods that did not work from the start, and have had no reason to begin since. */
  readonly #stalled = new Set<Readonly<TrackedPod>>();
  /** By workload: the pods that kubelets have rejected since anything else changed. */
  readonly #rejected = new Map<string, Set<Readonly<TrackedPod>>>();
  /** When each claim stopped being used by a pod on a lost node. */
  readonly #releasedClaims = new Map<string, number>();
  /** The latest time at which a quota may gain room. */
  #quotaFreedAt: number | undefined;

  constructor(options: ActivityOptions) {
    const { losses, nodes, now } = options;
    this.#options = options;
    this.#horizon = now() + horizonMs;
    this.#lastChange = now();
    if (losses.controlPlane === 'temporary') this.#lastChange += controlPlaneOutageMs + waits.controlPlaneRecovery;
    if (losses.controlPlane === 'permanent') this.#lastChange += waits.withoutControlPlane;
    for (const node of nodes) if (losses.nodes.has(node.metadata.name)) this.#lostNodes.set(node.metadata.name, node);
    this.#unstable = new Set(options.pods);
    this.#maxStarted = 3 * this.#unstable.size;
    for (const tracked of this.#unstable) {
      if (isHealthy(tracked)) this.#started.add(tracked);
      else this.#stalled.add(tracked);
    }
  }

  podChanged(tracked: Readonly<TrackedPod>): void {
    const { pod } = tracked;
    if (this.#followRejections(tracked)) return;
    this.#stalled.delete(tracked);
    this.#unstable.add(tracked);
    this.#followProgress(tracked);
    if (pod.metadata.deletionTimestamp) this.#releaseQuota(tracked);
    else if (this.#hopeless.has(tracked)) return;
    else if (pod.spec.nodeName && !isHealthy(tracked) && (tracked.isFromBrokenWorkload || cannotStart(pod)))
      this.#hopeless.add(tracked);
    this.#changed();
  }

  podRemoved(tracked: Readonly<TrackedPod>): void {
    const now = this.#options.now();
    this.#unstable.delete(tracked);
    if (this.#isFromRejectedWorkload(tracked)) return;
    this.#quotaFreedAt = Math.max(this.#quotaFreedAt ?? now, now);
    if (this.#lostNodeOf(tracked)) for (const claim of claimKeysOf(tracked.pod)) this.#releasedClaims.set(claim, now);
    this.#changed();
  }

  nodeChanged(node: Node): void {
    if (!this.#lostNodes.has(node.metadata.name)) return;
    this.#lostNodes.set(node.metadata.name, node);
    this.#changed();
  }

  /** A claim or an attachment has changed, which any pod that is not running may have been waiting for. */
  volumeChanged(): void {
    this.#stalled.clear();
    this.#changed();
  }

  /** Until when to run, if nothing changes meanwhile. The experiment is over once that is not in the future. */
  deadline(): number {
    const now = this.#options.now();
    const quietAt = Math.min(this.#lastChange + quietMs, this.#horizon);
    if (now < quietAt || this.#options.losses.controlPlane === 'permanent') return quietAt;
    const timers = [...this.#unstable].map((tracked) => this.#timerOf(tracked) ?? now);
    if (this.#options.isDraining()) timers.push(this.#lastChange + waits.drain);
    const mayBeAdmitted = [...this.#rejected.values()].some(({ size }) => size < maxRejections);
    if (mayBeAdmitted) timers.push(this.#lastChange + waits.rejectedPod);
    let latest = timers.reduce((a, b) => Math.max(a, b), now);
    if (latest === now && this.#quotaFreedAt !== undefined && this.#options.awaitsQuota())
      latest = this.#quotaFreedAt + waits.quotaRetry;
    return Math.min(latest, this.#horizon);
  }

  #changed(): void {
    for (const pods of this.#rejected.values()) pods.clear();
    this.#prolong();
  }

  #prolong(): void {
    this.changes++;
    this.#lastChange = Math.max(this.#lastChange, this.#options.now());
  }

  #followProgress(tracked: Readonly<TrackedPod>): void {
    if (!isHealthy(tracked) || this.#started.has(tracked) || this.#started.size >= this.#maxStarted) return;
    this.#started.add(tracked);
    this.#horizon = this.#options.now() + horizonMs;
  }

  /** A controller replaces for ever the pods that a kubelet rejects. Returns whether the change may be part of that. */
  #followRejections(tracked: Readonly<TrackedPod>): boolean {
    const isRejected = tracked.pod.status?.phase === 'Failed' && !tracked.pod.status.containerStatuses?.some(hasRun);
    if (isRejected && !tracked.pod.metadata.deletionTimestamp)
      getOrInsert(this.#rejected, tracked.workload, () => new Set()).add(tracked);
    if (!this.#isFromRejectedWorkload(tracked)) return false;
    if (this.#rejected.get(tracked.workload)!.size < maxRejections) {
      this.#unstable.add(tracked);
      this.#prolong();
    }
    return true;
  }

  #isFromRejectedWorkload({ workload, pod }: Readonly<TrackedPod>): boolean {
    return this.#rejected.has(workload) && !pod.status?.containerStatuses?.some(hasRun);
  }

  #lostNodeOf({ pod }: Readonly<TrackedPod>): Node | undefined {
    return this.#lostNodes.get(pod.spec.nodeName ?? '');
  }

  /** A pod that stays on a lost node counts until one more grace period after its deletion time. */
  #releaseQuota(tracked: Readonly<TrackedPod>): void {
    if (!this.#lostNodeOf(tracked)) return;
    const { deletionTimestamp, deletionGracePeriodSeconds = 0 } = tracked.pod.metadata;
    const freedAt = timeOf(deletionTimestamp) + deletionGracePeriodSeconds * 1000 + waits.quotaResync;
    this.#quotaFreedAt = Math.max(this.#quotaFreedAt ?? freedAt, freedAt);
  }

  /** The latest time at which the pod may change by itself. */
  #timerOf(tracked: Readonly<TrackedPod>): number | undefined {
    const { pod } = tracked;
    const lostNode = this.#lostNodeOf(tracked);
    if (lostNode) return this.#timerOnLostNode(tracked, lostNode);
    if (pod.metadata.deletionTimestamp) return timeOf(pod.metadata.deletionTimestamp) + marginMs;
    if (!pod.spec.nodeName) {
      // The taints of a failed node can change how pods must be spread.
      const hasUnnoticedFailure = [...this.#lostNodes.values()].some(isReady);
      return this.#lastChange + (hasUnnoticedFailure ? waits.nodeFailure : waits.scheduling);
    }
    if (isHealthy(tracked)) return this.#timerUntilAvailable(tracked);
    if (isPodTerminal(pod) || this.#hopeless.has(tracked) || this.#stalled.has(tracked)) return undefined;
    const detachTimes = claimKeysOf(pod).map((claim) => (this.#releasedClaims.get(claim) ?? 0) + waits.forcedDetach);
    return Math.max(this.#lastChange, ...detachTimes) + startupBoundMs(pod);
  }

  #timerOnLostNode({ pod }: Readonly<TrackedPod>, node: Node): number | undefined {
    if (isReady(node)) return this.#lastChange + waits.nodeFailure;
    // Only its kubelet could finish the deletion.
    if (pod.metadata.deletionTimestamp) return undefined;
    // Neither a scheduler nor a kubelet has seen it, so its template names the node, for its replacement too.
    if (!pod.status?.conditions?.length) return undefined;
    const isTainted = node.spec?.taints?.some(({ key, effect }) => key === unreachable && effect === 'NoExecute');
    if (!isTainted) return this.#lastChange + waits.nodeTaint;
    const evictedAt = evictionTime(pod, node, this.#options.now());
    return evictedAt === undefined || evictedAt > this.#horizon ? undefined : evictedAt + marginMs;
  }

  #timerUntilAvailable(tracked: Readonly<TrackedPod>): number | undefined {
    const minReadyMs = this.#options.minReadySecondsOf(tracked.workload) * 1000;
    const availableAt = (readySince(tracked.pod) ?? 0) + minReadyMs + marginMs;
    if (minReadyMs > 0 && availableAt > this.#options.now()) return availableAt;
    this.#unstable.delete(tracked);
    return undefined;
  }
}

const hasRun = ({ containerID }: ContainerStatus) => Boolean(containerID);
const unreachable = 'node.kubernetes.io/unreachable';

/** Whether a pod serves, and Kubernetes knows it. */
export const isHealthy = ({ pod, isServing }: Readonly<TrackedPod>): boolean => isServing && isReady(pod);
