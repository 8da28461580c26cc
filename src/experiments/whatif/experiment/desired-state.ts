// Compares each workload with its desired state, to find the ones that are stuck.
//
// A workload that falls short from the start is stuck once, in the row without disruptions. In the other rows it is
// compared with what it had.

import { CliError } from '../../../base/command/errors.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { statusOf } from '../../../tools/kubectl/resource/rollout-status.ts';
import type { Disruption } from '../report.ts';
import { keyOf, type ObjectName } from '../scenario.ts';
import type { World } from '../simulation/world.ts';
import { isHealthy } from './activity.ts';
import type { Meter, TrackedPod } from './meter.ts';
import { objectKey, resourceOf, type Workload } from './workloads.ts';

type Pods = readonly Readonly<TrackedPod>[];

interface Expectation {
  name: ObjectName;
  /** It had all its pods before the disruption. */
  wasComplete: boolean;
  /** The healthy pods that it must have in the end. */
  pods: number;
  /** The UIDs of the pods that it had, healthy or not. */
  oldPods: ReadonlySet<string>;
}

export class DesiredState {
  readonly #world: Pick<World, 'all'>;
  readonly #meter: Meter;
  readonly #disruptions: readonly Disruption[];
  readonly #expectations = new Map<string, Expectation>();

  /** Call it before the disruptions. */
  constructor(
    world: Pick<World, 'all'>,
    meter: Meter,
    workloads: readonly ObjectName[],
    disruptions: readonly Disruption[],
    lostNodes: ReadonlySet<string>,
  ) {
    this.#world = world;
    this.#meter = meter;
    this.#disruptions = disruptions;
    const objects = this.#objects(workloads);
    const podsByWorkload = this.#activePods();
    for (const name of workloads) {
      const key = keyOf(name);
      const object = objects.get(key);
      const desired = desiredPodsOf(name.kind, object);
      const healthy = (podsByWorkload.get(key) ?? []).filter(isHealthy);
      // A DaemonSet has no pod to replace for a node that is gone.
      const isKept = ({ pod }: Pods[number]) => name.kind !== 'DaemonSet' || !lostNodes.has(pod.spec.nodeName ?? '');
      this.#expectations.set(key, {
        name,
        wasComplete: healthy.length >= desired,
        pods: disruptions.length === 0 ? desired : Math.min(desired, healthy.filter(isKept).length),
        oldPods: uidsOf(podsByWorkload.get(key)),
      });
    }
  }

  /** The keys of the workloads that are stuck if nothing changes any more. */
  stuck(): Set<string> {
    const podsByWorkload = this.#activePods();
    const stuck = new Set<string>();
    for (const [key, expectation] of this.#expectations)
      if (this.#isStuck(key, expectation, podsByWorkload.get(key) ?? [])) stuck.add(key);
    return stuck;
  }

  /** The keys of the workloads from which an apply has removed pods, even if those were only waiting for a node. */
  scaledDown(): Set<string> {
    const applied = this.#disruptions.flatMap((each) => (each.type === 'applyAgain' ? each.manifests : []));
    const lostPods = (key: string) =>
      this.#expectations.get(key)?.oldPods.isSubsetOf(uidsOf(this.#activePods().get(key))) === false;
    return new Set(applied.map(({ workload }) => keyOf(workload)).filter(lostPods));
  }

  #isStuck(key: string, expectation: Expectation, pods: Pods): boolean {
    const undergoes = (type: 'rollout' | 'release' | 'badRollout') =>
      this.#disruptions.some((each) => each.type === type && keyOf(each.workload) === key);
    const healthy = pods.filter(isHealthy).length;
    // A bad rollout is meant to stall. It is a failure only if it leaves no old pod.
    if (undergoes('badRollout')) return healthy === 0 && expectation.pods > 0;
    const { name } = expectation;
    const scaling = this.#disruptions
      .filter((each) => 'autoscaler' in each)
      .find(({ workload }) => keyOf(workload) === key);
    if (scaling) {
      // A quota may have been tried with more replicas than were planned.
      const desired = Math.max(scaling.replicas, desiredPodsOf(name.kind, this.#objects([name]).get(key)));
      return healthy < (expectation.wasComplete ? desired : Math.min(desired, expectation.pods));
    }
    if (healthy < expectation.pods) return true;
    if (!(undergoes('rollout') || undergoes('release')) || !expectation.wasComplete) return false;
    return !isRolledOut(name.kind, this.#objects([name]).get(key)!);
  }

  #activePods(): Map<string, Pods> {
    const active = [...this.#meter.pods.values()].filter(({ pod }) => !pod.metadata.deletionTimestamp);
    return Map.groupBy(active, ({ workload }) => workload);
  }

  /** All objects of these workloads' kinds, by key. */
  #objects(workloads: readonly ObjectName[]): Map<string, Workload> {
    const objects = new Map<string, Workload>();
    for (const kind of new Set(workloads.map((each) => each.kind)))
      for (const object of this.#world.all(resourceOf(kind))) objects.set(objectKey(kind, object), object);
    return objects;
  }
}

const uidsOf = (pods: Pods = []) => new Set(pods.map(({ pod }) => pod.metadata.uid!));

function desiredPodsOf(kind: string, object: Workload | undefined): number {
  if (kind === 'DaemonSet') return object?.status?.desiredNumberScheduled ?? 0;
  return object?.spec?.replicas ?? 1;
}

/** As `kubectl rollout status` decides, which also accounts for a partition. */
function isRolledOut(kind: string, object: Workload): boolean {
  // Its controller is not meant to replace any pod.
  if (object.spec?.updateStrategy?.type === 'OnDelete') return true;
  try {
    return statusOf({ ...object, kind } as unknown as KubeObject).complete;
  } catch (error) {
    // It has exceeded its progress deadline.
    if (error instanceof CliError) return false;
    throw error;
  }
}
