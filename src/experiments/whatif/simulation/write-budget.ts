// Bounds a simulation by the writes to etcd that it may make. Virtual time alone does not: a fast loop needs almost none.
// docs/reference/whatif-reference.md states these numbers.

import { isObject } from '../../../base/lib/is-object.ts';
import type { Change } from '../../../cluster/in-process/mirror.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { getControllerOf, type KubernetesObject } from '../../../kubernetes/client/index.ts';
import { keyOf, type ObjectName } from '../scenario.ts';

const baseWrites = 2000;
/** Replacing a pod takes about 20 writes, and a few more for each of its volumes. */
const writesPerPod = 200;
/** Each pod that a drain evicts or a Job runs. Their number is bounded by the nodes, or by the schedule. */
const writesPerExtraPod = 100;
/** Twice the size limit, for a rollout's surge. A controller that only adds pods must not earn writes for ever. */
const maxPods = 600;
/** Heartbeats and Jobs grow with virtual time, which is bounded too. EndpointSlices only follow their pods. */
const freeKinds = new Set(['Lease', 'Node', 'Job', 'CronJob', 'EndpointSlice']);
/** The last writes, which show what was still changing. */
const recentWrites = 100;

export interface Overrun {
  writes: number;
  /** What was written most often at the end. */
  object: ObjectName;
  /** A field that those writes kept changing. */
  field?: string;
}

const nameOf = ({ kind = '', metadata: { namespace, name } }: KubernetesObject): ObjectName => ({
  kind,
  ...(namespace && { namespace }),
  name,
});

const bookkeeping = new Set(['resourceVersion', 'generation', 'observedGeneration']);

/** The path of the first field in which two values differ. */
function changedPath(before: unknown, after: unknown): string[] | undefined {
  if (!isObject(before) || !isObject(after)) return JSON.stringify(before) === JSON.stringify(after) ? undefined : [];
  for (const key of new Set([...Object.keys(after), ...Object.keys(before)]).difference(bookkeeping)) {
    const path = changedPath(before[key], after[key]);
    if (path) return [key, ...path];
  }
  return undefined;
}

const isExtra = ({ metadata, status }: Pod) =>
  getControllerOf(metadata)?.kind === 'Job' ||
  (status?.conditions ?? []).some(({ reason }) => reason === 'EvictionByEvictionAPI');

export class WriteBudget {
  /** Set once the budget is spent. */
  overrun: Overrun | undefined;
  #writes = 0;
  #mostPods = 0;
  /** Pod UIDs. */
  readonly #activePods = new Set<string>();
  readonly #extraPods = new Set<string>();
  readonly #recent: Change[] = [];

  constructor(overrun?: Overrun) {
    this.overrun = overrun;
  }

  /** Call it with every change. The objects that exist from the start have the revision 0. */
  observe(change: Change): void {
    const { object, gone, revision } = change;
    if (this.overrun || freeKinds.has(object.kind ?? '')) return;
    if (object.kind === 'Pod') this.#countPod(object as Pod, gone);
    if (revision === 0) return;
    const pods = Math.min(this.#mostPods, maxPods);
    const left = baseWrites + writesPerPod * pods + writesPerExtraPod * this.#extraPods.size - this.#writes;
    // An object of the scenario is created once.
    const isSetUp = !change.old && !getControllerOf(object.metadata);
    if (!isSetUp) this.#writes++;
    if (left > recentWrites) return;
    if (this.#recent.push(change) > recentWrites) this.#recent.shift();
    if (left <= 0) this.overrun = this.#describe();
  }

  #countPod(pod: Pod, isGone: boolean): void {
    const uid = pod.metadata.uid!;
    if (isExtra(pod)) this.#extraPods.add(uid);
    if (isGone || pod.metadata.deletionTimestamp || pod.status?.phase === 'Failed') this.#activePods.delete(uid);
    else this.#activePods.add(uid);
    this.#mostPods = Math.max(this.#mostPods, this.#activePods.size);
  }

  #describe(): Overrun {
    const byObject = Map.groupBy(this.#recent, ({ object }) => keyOf(nameOf(object)));
    const busiest = [...byObject.values()].reduce((most, each) => (each.length > most.length ? each : most));
    const { old, object } = busiest.at(-1)!;
    const field = changedPath(old, object)?.join('.');
    return { writes: this.#writes, object: nameOf(object), ...(field && { field }) };
  }
}
