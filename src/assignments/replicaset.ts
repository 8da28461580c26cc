// Assignment: a ReplicaSet controller. The user scales two ReplicaSets with overlapping selectors, and pods are deleted
// or fail.

import type { ReplicaSet } from '../api/generated/types.ts';
import { getControllerOf, ignoreNotFound, isControlledBy, pods, replicaSets } from '../client/index.ts';
import { isPodActive, isPodReady } from '../controllers/shared/pods.ts';
import { pick, randomInt } from '../env/random.ts';
import { deepEqual } from '../lib/deep-equal.ts';
import { type Assignment, liveness, safety } from './assignment.ts';
import { faultKinds } from './faults.ts';
import { quiescence, Rounds } from './rounds.ts';
import type { ScenarioRun } from './world.ts';

const ownership = safety(
  'ownership',
  "Every pod that the program creates stays controlled by one ReplicaSet and has its template's labels and image. The program changes no other pods, and no ReplicaSet's spec.",
);
const noSurplus = safety(
  'no-surplus',
  'Creating a pod never takes a ReplicaSet above its highest spec.replicas of the round. One extra pod is allowed for each lost response, and any number in a round with two replicas.',
);
const noShortage = safety(
  'no-shortage',
  'Deleting a pod never takes a ReplicaSet below its lowest spec.replicas of the round, less the pods that failed or that the user deleted. The same allowances apply.',
);
const convergence = liveness(
  'convergence',
  'Within 120 s after the faults end, each ReplicaSet controls exactly spec.replicas active pods, and its status.replicas and status.readyReplicas are correct.',
);

const merge = 'application/merge-patch+json';
const namespace = 'default';
const labelsOf = { web: { app: 'web' }, 'web-canary': { app: 'web', track: 'canary' } };
const podSpec = (image: string) => ({ automountServiceAccountToken: false, containers: [{ name: 'web', image }] });

const activePods = ({ mirror }: ScenarioRun, set: ReplicaSet) =>
  mirror.all(pods).filter((pod) => isControlledBy(pod.metadata, set) && isPodActive(pod));

/** What a controller may believe about a ReplicaSet during a round, however stale its cache is. */
interface Bounds {
  lowest: number;
  highest: number;
  /** Pods that failed or that the user deleted. */
  lost: number;
}

function checkSafety(world: ScenarioRun, rounds: Rounds, bounds: Map<string, Bounds>): void {
  world.on(pods, ({ object: pod, old, gone, replica }) => {
    if (!replica) return;
    const { name, labels } = pod.metadata;
    const set = world.mirror.all(replicaSets).find((each) => isControlledBy((old ?? pod).metadata, each));
    if (!set) {
      const owner = getControllerOf((old ?? pod).metadata);
      const whose = owner ? `belongs to ${owner.kind} ${owner.name}` : 'has no controller in its ownerReferences';
      return world.violate(
        ownership,
        `${replica} ${old ? 'changed or deleted' : 'created'} pod ${name}, which ${whose}.`,
      );
    }
    if (!isControlledBy(pod.metadata, set))
      return world.violate(ownership, `${replica} took pod ${name} from ReplicaSet ${set.metadata.name}.`);
    const { template } = set.spec ?? {};
    const hasLabels = Object.entries(template?.metadata?.labels ?? {}).every(([key, value]) => labels?.[key] === value);
    if (!hasLabels || pod.spec.containers[0]?.image !== template?.spec?.containers[0]?.image)
      return world.violate(ownership, `Pod ${name} lacks the labels or the image of ReplicaSet ${set.metadata.name}.`);
    const bound = bounds.get(set.metadata.name);
    if (!bound || rounds.count('a second replica') > 0) return;
    const slack = rounds.count('lost responses');
    const { length } = activePods(world, set);
    const outcome = `ReplicaSet ${set.metadata.name} now has ${length} active ${length === 1 ? 'pod' : 'pods'}`;
    if (!old && length > bound.highest + slack)
      world.violate(noSurplus, `${replica} created pod ${name}. ${outcome}, but needs at most ${bound.highest}.`);
    if (old && isPodActive(old) && (gone || !isPodActive(pod)) && length < bound.lowest - bound.lost - slack)
      world.violate(noShortage, `${replica} deleted pod ${name}. ${outcome}, but needs at least ${bound.lowest}.`);
  });
}

function problemOf(world: ScenarioRun): string | undefined {
  for (const name of Object.keys(labelsOf)) {
    const set = world.mirror.get(replicaSets, name);
    if (!set) return `ReplicaSet ${name} no longer exists`;
    const active = activePods(world, set);
    if (active.length !== set.spec?.replicas)
      return `ReplicaSet ${name} has spec.replicas ${set.spec?.replicas}, but the number of its active pods is ${active.length}`;
    const { replicas = 0, readyReplicas = 0 } = set.status ?? {};
    const ready = active.filter(isPodReady).length;
    if (replicas !== active.length || readyReplicas !== ready)
      return `the status of ReplicaSet ${name} has replicas ${replicas} and readyReplicas ${readyReplicas}, instead of ${active.length} and ${ready}`;
  }
  return undefined;
}

async function scenario(world: ScenarioRun): Promise<void> {
  const { client, mirror, random, faults } = world;
  const kubelet = world.clientFor('kubelet');
  const rounds = new Rounds(world);
  const bounds = new Map<string, Bounds>();
  checkSafety(world, rounds, bounds);
  world.on(replicaSets, ({ object: { metadata, spec }, old, gone, replica }) => {
    if (replica && (gone || metadata.deletionTimestamp || !deepEqual(spec, old?.spec)))
      world.violate(ownership, `${replica} changed the desired state of ReplicaSet ${metadata.name}.`);
  });
  await world.runPods({ succeeds: () => true });
  const job = { apiVersion: 'batch/v1', kind: 'Job', name: 'migrate', uid: 'migrate', controller: true };
  await world.clientFor('other').create(pods, {
    metadata: { name: 'migrate-0', namespace, labels: labelsOf.web, ownerReferences: [job] },
    spec: podSpec('migrate:1'),
  });
  world.replicas.writable = ['pods', 'replicasets', 'replicasets/status'];
  world.replicas.start();

  async function act(name: string, action: string, number: number): Promise<unknown> {
    const set = mirror.get(replicaSets, name);
    const bound = bounds.get(name);
    if (!set || !bound) return;
    if (action === 'scale') {
      const replicas = number === set.spec?.replicas ? (number + 2) % 6 : number;
      Object.assign(bound, { lowest: Math.min(bound.lowest, replicas), highest: Math.max(bound.highest, replicas) });
      return client.patch(replicaSets, set.metadata, merge, { spec: { replicas } });
    }
    const active = activePods(world, set);
    const victim = active[number % active.length]?.metadata;
    if (!victim) return;
    bound.lost++;
    if (action === 'delete') return client.delete(pods, victim).catch(ignoreNotFound);
    const status = { phase: 'Failed', reason: 'Evicted', conditions: [{ type: 'Ready', status: 'False' }] };
    return kubelet.patch(pods, victim, merge, { status }, { subresource: 'status' }).catch(ignoreNotFound);
  }

  await rounds.begin();
  for (const [name, labels] of Object.entries(labelsOf)) {
    const replicas = name === 'web' ? 2 + randomInt(random, 3) : 1;
    const template = { metadata: { name: '', labels }, spec: podSpec(`${name}:1`) };
    bounds.set(name, { lowest: replicas, highest: replicas, lost: 0 });
    const spec = { replicas, selector: { matchLabels: labels }, template };
    await client.create(replicaSets, { metadata: { name, namespace }, spec });
  }
  await rounds.end(convergence, () => problemOf(world));

  for (let round = 0; round < 2; round++) {
    for (const { metadata, spec: { replicas = 0 } = {} } of mirror.all(replicaSets))
      bounds.set(metadata.name, { lowest: replicas, highest: replicas, lost: 0 });
    await rounds.begin();
    for (let actions = 1 + randomInt(random, 2); actions > 0; actions--) {
      faults.nextPhase();
      const name = pick(random, ['web', 'web', 'web', 'web-canary']);
      await act(name, pick(random, ['scale', 'scale', 'delete', 'fail']), randomInt(random, 6));
      await world.sleep(pick(random, [10, 500, 4000]));
    }
    await rounds.end(convergence, () => problemOf(world));
  }
}

const properties = [ownership, noSurplus, noShortage, convergence, quiescence];
const stage = (id: string, title: string, kinds: number, seeds: number) => ({
  ...{ id, title, properties, seeds, scenario },
  faults: faultKinds.slice(0, kinds),
});

export const replicaSet: Assignment = {
  stages: [
    stage('reconcile', 'Keep the number of pods', 0, 6),
    stage('errors', 'Errors and crashes', 4, 12),
    stage('stale-caches', 'Stale caches', 5, 12),
    stage('two-replicas', 'Two active replicas', 6, 12),
  ],
};
