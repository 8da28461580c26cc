// Tells which changes prolong an experiment. Those of a pod that will never work do not, since they repeat for ever.

import type { ContainerStatus, Pod } from '../../api/generated/types.ts';
import { isReady } from '../../api/helpers/readiness.ts';
import { maxRestarts } from '../../controllers/shared/pods.ts';
import { getOrInsert } from '../../lib/maps.ts';
import { controlPlaneOutageMs, horizonMs } from '../report.ts';
import { Quiescence } from '../simulation/quiescence.ts';
import type { Losses } from './losses.ts';
import type { TrackedPod } from './meter.ts';

/** After this many of a workload's pods are rejected while nothing else changes, so will all the others be. */
const maxRejections = 3;
/** Simulated containers behave the same at each start, so one that has failed this often will not recover. */
const maxStarts = 3;
const imageFailures = ['ErrImagePull', 'ImagePullBackOff', 'ErrImageNeverPull', 'InvalidImageName'];

export interface ActivityOptions {
  now(): number;
  losses: Losses;
  pods: Iterable<Readonly<TrackedPod>>;
}

export class Activity {
  readonly quiescence: Quiescence;
  readonly #lostNodes: ReadonlySet<string>;
  /** The pods that have been healthy. Each one more is progress, so that a long rollout can complete. */
  readonly #started: Set<Readonly<TrackedPod>>;
  /** Each of two disruptions may replace every pod. Any more belong to a cycle, which must not run for ever. */
  readonly #maxStarted: number;
  /** Pods that will never work. Their restarts and failed pulls are not changes. */
  readonly #hopeless = new Set<Readonly<TrackedPod>>();
  /** By workload: the pods that kubelets have rejected since anything else changed. */
  readonly #rejected = new Map<string, Set<Readonly<TrackedPod>>>();

  constructor({ now, losses, pods }: ActivityOptions) {
    const all = [...pods];
    this.quiescence = new Quiescence(now, horizonMs);
    if (losses.controlPlane === 'temporary') this.quiescence.changed(controlPlaneOutageMs);
    this.#lostNodes = losses.nodes;
    this.#started = new Set(all.filter(isHealthy));
    this.#maxStarted = 3 * all.length;
  }

  /** Whether the pod's kubelet or controller retries in vain. */
  isHopeless(tracked: Readonly<TrackedPod>): boolean {
    return this.#hopeless.has(tracked) || (this.#rejected.get(tracked.workload)?.size ?? 0) >= maxRejections;
  }

  podChanged(tracked: Readonly<TrackedPod>): void {
    const { pod } = tracked;
    if (this.#followRejections(tracked)) return;
    this.#followProgress(tracked);
    if (!pod.metadata.deletionTimestamp) {
      if (this.#hopeless.has(tracked)) return;
      if (pod.spec.nodeName && !isHealthy(tracked) && (tracked.isFromBrokenWorkload || cannotStart(pod)))
        this.#hopeless.add(tracked);
    }
    this.#changed();
  }

  podRemoved(tracked: Readonly<TrackedPod>): void {
    if (!this.#isFromRejectedWorkload(tracked)) this.#changed();
  }

  /** Any other object that pods may be waiting for. */
  objectChanged(kind: string, name: string): void {
    const isVolume = kind === 'PersistentVolumeClaim' || kind === 'VolumeAttachment';
    const isLostNode = kind === 'Node' && this.#lostNodes.has(name);
    // Each rejected pod is charged to its quota for a moment.
    const isQuota = kind === 'ResourceQuota' && this.#rejected.size === 0;
    if (isVolume || isLostNode || isQuota) this.#changed();
  }

  #changed(): void {
    for (const pods of this.#rejected.values()) pods.clear();
    this.quiescence.changed();
  }

  #followProgress(tracked: Readonly<TrackedPod>): void {
    if (!isHealthy(tracked) || this.#started.has(tracked) || this.#started.size >= this.#maxStarted) return;
    this.#started.add(tracked);
    this.quiescence.progressed();
  }

  /** A controller replaces for ever the pods that a kubelet rejects. Returns whether the change may be part of that. */
  #followRejections(tracked: Readonly<TrackedPod>): boolean {
    const isRejected = tracked.pod.status?.phase === 'Failed' && !tracked.pod.status.containerStatuses?.some(hasRun);
    if (isRejected && !tracked.pod.metadata.deletionTimestamp)
      getOrInsert(this.#rejected, tracked.workload, () => new Set()).add(tracked);
    if (!this.#isFromRejectedWorkload(tracked)) return false;
    if (this.#rejected.get(tracked.workload)!.size < maxRejections) this.quiescence.changed();
    return true;
  }

  #isFromRejectedWorkload({ workload, pod }: Readonly<TrackedPod>): boolean {
    return this.#rejected.has(workload) && !pod.status?.containerStatuses?.some(hasRun);
  }
}

const hasRun = ({ containerID }: ContainerStatus) => Boolean(containerID);

/** Whether a pod that does not work will never do so. */
function cannotStart(pod: Pod): boolean {
  const { initContainerStatuses = [], containerStatuses = [] } = pod.status ?? {};
  const lacksImage = [...initContainerStatuses, ...containerStatuses].some(({ state }) =>
    imageFailures.includes(state?.waiting?.reason ?? ''),
  );
  return lacksImage || maxRestarts(pod) >= maxStarts;
}

/** Whether a pod serves, and Kubernetes knows it. */
export const isHealthy = ({ pod, isServing }: Readonly<TrackedPod>): boolean => isServing && isReady(pod);
