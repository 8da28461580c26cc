// The properties of the rolling update assignment.

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import type { Deployment, PodTemplateSpec, ReplicaSet } from '../../../kubernetes/api/generated/types.ts';
import { deployments, isControlledBy, replicaSets } from '../../../kubernetes/client/index.ts';
import { maxSurge, maxUnavailable } from '../../../kubernetes/controllers/deployment/deployment-math.ts';
import { isPodReady } from '../../../kubernetes/controllers/shared/pods.ts';
import { liveness, safety } from '../assignment.ts';
import { type Problem, quiescence, type Rounds } from '../rounds.ts';
import type { Write } from '../simulation/world.ts';
import type { ScenarioRun } from '../world.ts';
import { activePods } from './replicaset-checker.ts';
import { differenceFrom } from './templates.ts';

export const revisions = safety(
  'revisions',
  "The program writes only ReplicaSets that a Deployment controls, each with one of its pod templates, and never two for the same template. It changes no Deployment's spec and no ReplicaSet's template, and removes nothing that another controller wrote.",
);
const surge = safety(
  'max-surge',
  "No write raises the sum of the ReplicaSets' spec.replicas above replicas + maxSurge. With two replicas, the 10 s after a template change are exempt.",
);
const availability = safety(
  'max-unavailable',
  'No write removes an available pod and leaves fewer than replicas - maxUnavailable. The same exemption applies.',
);
export const completion = liveness(
  'completion',
  'Within 120 s after the faults end, the ReplicaSet of the latest template has exactly the desired number of pods, all ready, and the others are scaled to 0 or deleted.',
);
export const properties = [revisions, surge, availability, completion, quiescence];

/** Longer than a Deployment stays stale in a cache, during which two replicas may work towards different templates. */
export const disagreementMs = 10_000;

const desired = (object: ReplicaSet | Deployment | undefined) => object?.spec?.replicas ?? 0;
const reportedAvailable = (set: ReplicaSet | undefined) => set?.status?.availableReplicas ?? 0;
const hasTemplate = (set: ReplicaSet, template: PodTemplateSpec | undefined) =>
  !differenceFrom(template, set.spec?.template);

interface History {
  templates: (PodTemplateSpec | undefined)[];
  changedAt: number;
  /**
   * The highest status.availableReplicas of the current ReplicaSet since the template changed. Upstream's arithmetic
   * trusts that field, which is too high for a moment if a rollback follows a scale-down.
   */
  trusted: number;
}

export class RolloutChecker {
  readonly #world: ScenarioRun;
  readonly #rounds: Rounds;
  /** The history of each Deployment, by UID. */
  readonly #histories = new Map<string | undefined, History>();

  constructor(world: ScenarioRun, rounds: Rounds) {
    this.#world = world;
    this.#rounds = rounds;
    world.on(deployments, (write) => this.#onDeployment(write));
    world.on(replicaSets, (write) => this.#onReplicaSet(write));
  }

  /** The ReplicaSet of the latest template. */
  current(deployment: Deployment): ReplicaSet | undefined {
    return this.#setsOf(deployment).find((set) => hasTemplate(set, deployment.spec?.template));
  }

  problem(): Problem | undefined {
    for (const deployment of this.#world.mirror.all(deployments)) {
      const current = this.current(deployment);
      const sets = this.#setsOf(deployment);
      if (!current) {
        const newest = sets.at(-1);
        const difference = newest ? differenceFrom(deployment.spec?.template, newest.spec?.template) : undefined;
        const detail = difference ? `: the newest has ${difference.text}` : '';
        const message = `Deployment ${deployment.metadata.name} has no ReplicaSet for its template${detail}`;
        return { object: deployment, field: 'spec.template', message };
      }
      const wanted = (set: ReplicaSet) => (set === current ? desired(deployment) : 0);
      const unconverged = sets.filter((set) => desired(set) !== wanted(set) || this.#available(set) !== wanted(set));
      const states = unconverged.map((set) => {
        const age = set === current ? 'current' : 'old';
        const counts = `spec.replicas ${desired(set)} and ${this.#available(set)} available`;
        return `the ${age} ReplicaSet ${set.metadata.name} has ${counts} instead of ${wanted(set)}`;
      });
      if (unconverged.length > 0) return { object: unconverged[0], field: 'spec.replicas', message: states.join('; ') };
    }
    return undefined;
  }

  #setsOf(deployment: Deployment): ReplicaSet[] {
    return this.#world.mirror.all(replicaSets).filter(({ metadata }) => isControlledBy(metadata, deployment));
  }

  /** A ready pod beyond spec.replicas is about to be deleted. */
  #available(set: ReplicaSet): number {
    return Math.min(desired(set), activePods(this.#world, set).filter(isPodReady).length);
  }

  #onDeployment({ object, old, gone, replica }: Write<Deployment>): void {
    const { name, uid } = object.metadata;
    if (replica && (gone || !deepEqual(object.spec, old?.spec)))
      this.#world.violate(revisions, `${replica} changed the desired state of Deployment ${name}.`, {
        object,
        field: 'spec',
      });
    if (deepEqual(object.spec?.template, old?.spec?.template)) return;
    const templates = [...(this.#histories.get(uid)?.templates ?? []), object.spec?.template];
    this.#histories.set(uid, {
      templates,
      changedAt: this.#world.elapsed(),
      trusted: reportedAvailable(this.current(object)),
    });
  }

  #onReplicaSet(write: Write<ReplicaSet>): void {
    const { object: set, old = set, gone, replica } = write;
    const owner = this.#world.mirror
      .all(deployments)
      .find((each) => isControlledBy(set.metadata, each) && isControlledBy(old.metadata, each));
    const history = this.#histories.get(owner?.metadata.uid);
    if (owner && history) history.trusted = Math.max(history.trusted, reportedAvailable(this.current(owner)));
    if (!replica) return;

    const verb = gone ? 'deleted' : 'wrote';
    const fail = (problem: string, field = 'spec.template') => {
      const message = `${replica} ${verb} ReplicaSet ${set.metadata.name}, which ${problem}.`;
      this.#world.violate(revisions, message, { object: set, field });
    };
    if (!owner || !history) {
      fail('is not controlled by an existing Deployment', 'metadata.ownerReferences');
      return;
    }
    const template = history.templates.find((each) => hasTemplate(set, each));
    const difference = template ? undefined : differenceFrom(owner.spec?.template, set.spec?.template);
    const duplicate = this.#setsOf(owner).find((each) => each !== set && hasTemplate(each, template));
    if (difference) fail(`has ${difference.text} in its template`, `spec.template.${difference.field}`);
    else if (!hasTemplate(old, template)) fail('had another template. Changing it replaces no pods');
    else if (duplicate) fail(`has the same template as ${duplicate.metadata.name}`);
    const isRecent = this.#world.elapsed() - history.changedAt < disagreementMs;
    if (!isRecent || this.#rounds.count('a second replica') === 0) this.#checkBounds(write, owner, history);
  }

  #checkBounds({ object: set, old, gone, replica }: Write<ReplicaSet>, owner: Deployment, { trusted }: History): void {
    const from = desired(old);
    const to = gone ? 0 : desired(set);
    const replicas = desired(owner);
    const maxTotal = replicas + maxSurge(owner);
    const minAvailable = replicas - maxUnavailable(owner);
    const cause = (bound: 'maxSurge' | 'maxUnavailable') =>
      `(replicas ${replicas}, ${bound} ${owner.spec?.strategy?.rollingUpdate?.[bound]}), after ${replica} scaled ReplicaSet ${set.metadata.name} from ${from} to ${to}.`;
    const culprit = { object: set, field: 'spec.replicas' };
    const sets = this.#setsOf(owner);
    const total = sets.reduce((sum, each) => sum + desired(each), 0);
    if (to > from && total > maxTotal) {
      const message = `${total} pods are requested, but the maximum is ${maxTotal} ${cause('maxSurge')}`;
      this.#world.violate(surge, message, culprit);
    }

    const current = this.current(owner);
    // The program may have relied on a status that counted more available pods than there are (see `History.trusted`).
    const allowance = current && current !== set ? Math.max(0, trusted - this.#available(current)) : 0;
    const available = sets.reduce((sum, each) => sum + this.#available(each), 0);
    const removesAvailablePod = old !== undefined && to < this.#available(old);
    if (removesAvailablePod && available + allowance < minAvailable) {
      const left = `${available} ${available === 1 ? 'pod is' : 'pods are'} available`;
      this.#world.violate(
        availability,
        `${left}, but the minimum is ${minAvailable} ${cause('maxUnavailable')}`,
        culprit,
      );
    }
  }
}
