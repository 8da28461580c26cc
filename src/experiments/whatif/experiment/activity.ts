// Tells which changes prolong an experiment. Those of a pod that will never work do not, since they repeat for ever.

import { Quiescence } from '../../../base/env/simulated/quiescence.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import { maxRestarts } from '../../../kubernetes/controllers/shared/pods.ts';
import { controlPlaneOutageMs, horizonMs } from '../report.ts';
import type { Losses } from './losses.ts';
import type { TrackedPod } from './meter.ts';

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
  /** Pods that will never work. Their restarts and failed pulls are not changes. */
  readonly #hopeless = new Set<Readonly<TrackedPod>>();

  constructor({ now, losses, pods }: ActivityOptions) {
    this.quiescence = new Quiescence(now, horizonMs);
    if (losses.controlPlane === 'temporary') this.quiescence.changed(controlPlaneOutageMs);
    this.#lostNodes = losses.nodes;
    this.#started = new Set([...pods].filter(isHealthy));
  }

  /** Whether the pod's kubelet retries in vain. */
  isHopeless(tracked: Readonly<TrackedPod>): boolean {
    return this.#hopeless.has(tracked);
  }

  podChanged(tracked: Readonly<TrackedPod>): void {
    const { pod } = tracked;
    this.#followProgress(tracked);
    if (!pod.metadata.deletionTimestamp) {
      if (this.#hopeless.has(tracked)) return;
      if (pod.spec.nodeName && !isHealthy(tracked) && (tracked.isFromBrokenWorkload || cannotStart(pod)))
        this.#hopeless.add(tracked);
    }
    this.quiescence.changed();
  }

  podRemoved(): void {
    this.quiescence.changed();
  }

  /** Any other object that pods may be waiting for. */
  objectChanged(kind: string, name: string): void {
    const isVolume = kind === 'PersistentVolumeClaim' || kind === 'VolumeAttachment';
    const isLostNode = kind === 'Node' && this.#lostNodes.has(name);
    if (isVolume || isLostNode || kind === 'ResourceQuota') this.quiescence.changed();
  }

  #followProgress(tracked: Readonly<TrackedPod>): void {
    if (!isHealthy(tracked) || this.#started.has(tracked)) return;
    this.#started.add(tracked);
    this.quiescence.progressed();
  }
}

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
