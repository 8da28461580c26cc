// The properties of the ReplicaSet assignment.

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import { pluralize } from '../../../base/lib/pluralize.ts';
import type { Pod, PodTemplateSpec, ReplicaSet } from '../../../kubernetes/api/generated/types.ts';
import { getControllerOf, isControlledBy, pods, replicaSets } from '../../../kubernetes/client/index.ts';
import { isPodActive, isPodReady } from '../../../kubernetes/controllers/shared/pods.ts';
import { liveness, safety } from '../assignment.ts';
import { type Problem, quiescence, type Rounds } from '../rounds.ts';
import type { Write } from '../simulation/world.ts';
import type { ScenarioRun } from '../world.ts';
import { differenceFrom } from './templates.ts';

export const ownership = safety(
  'ownership',
  "Every pod that the program creates has its template's labels and spec, and stays controlled by its ReplicaSet. The program changes no other pods and no ReplicaSet's spec, and removes nothing that another controller wrote.",
);
const noSurplus = safety(
  'no-surplus',
  'Creating a pod never takes a ReplicaSet above its highest spec.replicas of the round. One extra pod is allowed for each lost response, and any number in a round with two replicas.',
);
const noShortage = safety(
  'no-shortage',
  'Deleting a pod never takes a ReplicaSet below its lowest spec.replicas of the round, less the pods that finished or that the user deleted, and one for each lost response. With two replicas, this holds in rounds that only scale down.',
);
export const convergence = liveness(
  'convergence',
  'Within 120 s after the faults end, each ReplicaSet controls exactly spec.replicas active pods, and its status.replicas and status.readyReplicas are correct.',
);
export const properties = [ownership, noSurplus, noShortage, convergence, quiescence];

export const activePods = ({ mirror }: ScenarioRun, set: ReplicaSet) =>
  mirror.all(pods).filter((pod) => isControlledBy(pod.metadata, set) && isPodActive(pod));

const desired = (set: ReplicaSet | undefined) => set?.spec?.replicas ?? 0;
const counted = (count: number) => pluralize(count, 'active pod');
const deactivates = ({ object, old, gone }: Write<Pod>) => old && isPodActive(old) && (gone || !isPodActive(object));

/** What an existing pod must keep: its spec, and its own values of the labels that the template sets. */
function templateOf({ metadata: { name, labels = {} }, spec }: Pod, current: PodTemplateSpec | undefined) {
  const kept = Object.entries(labels).filter(([key]) => key in (current?.metadata?.labels ?? {}));
  return { metadata: { name, labels: Object.fromEntries(kept) }, spec };
}

export class ReplicaSetChecker {
  readonly #world: ScenarioRun;
  readonly #rounds: Rounds;
  /** Each state of a ReplicaSet in this round. A stale cache can show any of them. */
  #states: ReplicaSet[] = [];
  /** The pods that finished or that the user deleted in this round. */
  #lost: Pod[] = [];
  /** A ReplicaSet was scaled up or a pod was created in this round. */
  #grew = false;

  constructor(world: ScenarioRun, rounds: Rounds) {
    this.#world = world;
    this.#rounds = rounds;
    world.on(replicaSets, ({ object, old, gone, replica }) => {
      this.#states.push(object);
      this.#grew ||= desired(object) > desired(old);
      const { name, deletionTimestamp } = object.metadata;
      if (replica && (gone || deletionTimestamp || !deepEqual(object.spec, old?.spec)))
        world.violate(ownership, `${replica} changed the desired state of ReplicaSet ${name}.`, {
          object,
          field: 'spec',
        });
    });
    world.on(pods, (write) => {
      this.#grew ||= !write.old;
      if (write.replica) this.#checkPod(write);
      else if (deactivates(write)) this.#lost.push(write.object);
    });
  }

  beginRound(): void {
    this.#states = this.#world.mirror.all(replicaSets);
    this.#lost = [];
    this.#grew = false;
  }

  problem(): Problem | undefined {
    for (const object of this.#world.mirror.all(replicaSets)) {
      const has = `ReplicaSet ${object.metadata.name} has`;
      const active = activePods(this.#world, object);
      if (active.length !== desired(object))
        return {
          object,
          field: 'spec.replicas',
          message: `${has} ${counted(active.length)} instead of ${desired(object)}`,
        };
      const wanted = { replicas: active.length, readyReplicas: active.filter(isPodReady).length };
      for (const key of ['replicas', 'readyReplicas'] as const) {
        const field = `status.${key}`;
        const value = object.status?.[key] ?? 0;
        if (value !== wanted[key])
          return { object, field, message: `${has} ${field} ${value} instead of ${wanted[key]}` };
      }
    }
    return undefined;
  }

  #checkPod(write: Write<Pod>): void {
    const { object: pod, old, replica } = write;
    const { name } = pod.metadata;
    const fail = (what: string, field = 'metadata.ownerReferences') =>
      this.#world.violate(ownership, `${replica} ${what}.`, { object: pod, field });
    const states = this.#states.filter((each) => isControlledBy((old ?? pod).metadata, each));
    const set = states.at(-1);
    if (!set) {
      const owner = getControllerOf((old ?? pod).metadata);
      const whose = owner ? `belongs to ${owner.kind} ${owner.name} with the UID ${owner.uid}` : 'has no controller';
      const verb = old ? 'changed or deleted' : 'created';
      fail(`${verb} pod ${name}, which ${whose}`);
      return;
    }
    if (!isControlledBy(pod.metadata, set)) fail(`took pod ${name} from ReplicaSet ${set.metadata.name}`);
    const differences = states.map(({ spec }) =>
      differenceFrom(old ? templateOf(old, spec?.template) : spec?.template, pod),
    );
    const difference = differences.at(-1);
    const differsFromEveryState = differences.every(Boolean);
    if (difference && differsFromEveryState) {
      const expected = old ? 'the template that it was created from' : 'its template';
      fail(`wrote pod ${name} with ${difference.text}, unlike ${expected}`, difference.field);
    }
    this.#checkCount(write, set, states.map(desired));
  }

  #checkCount(write: Write<Pod>, set: ReplicaSet, sizes: number[]): void {
    const { object: pod, old, replica } = write;
    const isAlone = this.#rounds.count('a second replica') === 0;
    const slack = this.#rounds.count('lost responses');
    const lost = this.#lost.filter(({ metadata }) => isControlledBy(metadata, set)).length;
    const lowest = Math.min(...sizes);
    const highest = Math.max(...sizes);
    const { length } = activePods(this.#world, set);
    const message = (limit: string, verb: string) =>
      `ReplicaSet ${set.metadata.name} has ${counted(length)} but needs ${limit}, after ${replica} ${verb} pod ${pod.metadata.name}.`;
    const culprit = { object: set, field: 'spec.replicas' };
    if (!old && isAlone && length > highest + slack)
      this.#world.violate(noSurplus, message(`at most ${highest}`, 'created'), culprit);
    const onlyScalesDown = !this.#grew && this.#lost.length === 0;
    if (deactivates(write) && (isAlone || onlyScalesDown) && length < lowest - lost - slack)
      this.#world.violate(noShortage, message(`at least ${lowest}`, 'deleted'), culprit);
  }
}
