// Assignment: a Deployment controller that replaces pods within maxSurge and maxUnavailable. The built-in ReplicaSet
// controller runs the ReplicaSets that it writes.

import type { PodTemplateSpec, ReplicaSet } from '../api/generated/types.ts';
import {
  deployments,
  getControllerOf,
  InformerFactory,
  isControlledBy,
  newController,
  newEventRecorder,
  pods,
  RestClient,
  replicaSets,
} from '../client/index.ts';
import { defaultConfig } from '../controllers/config.ts';
import { initReplicaSetController } from '../controllers/replicaset/replicaset-controller.ts';
import { isPodReady } from '../controllers/shared/pods.ts';
import { pick } from '../env/random.ts';
import { deepEqual } from '../lib/deep-equal.ts';
import { type Assignment, liveness, safety } from './assignment.ts';
import { faultKinds } from './faults.ts';
import { quiescence, Rounds } from './rounds.ts';
import { managerToken, url } from './simulation/server.ts';
import type { ScenarioRun } from './world.ts';

const revisions = safety(
  'revisions',
  'The program writes only ReplicaSets that the Deployment controls, each with one of its pod templates, and never two for the same template.',
);
const surge = safety(
  'max-surge',
  "No write raises the sum of the ReplicaSets' spec.replicas above replicas + maxSurge. With two replicas, the 10 s after a template change are exempt.",
);
const availability = safety(
  'max-unavailable',
  'No write lowers the number of available pods below replicas - maxUnavailable. The same exemption applies.',
);
const completion = liveness(
  'completion',
  'Within 120 s after the faults end, all pods have the latest template and are ready, and the other ReplicaSets are scaled to 0 or deleted.',
);

/** Longer than a stale cache lasts, during which two replicas may work towards different templates. */
const disagreementMs = 10_000;
const metadata = { name: 'api', namespace: 'default' };
const labels = { app: 'api' };

/** `most` and `least` are the bounds that follow: maxSurge rounds up, and maxUnavailable down. */
const strategies = [
  { replicas: 3, maxSurge: 1, maxUnavailable: 0, most: 4, least: 3 },
  { replicas: 3, maxSurge: 0, maxUnavailable: 1, most: 3, least: 2 },
  { replicas: 4, maxSurge: 2, maxUnavailable: 1, most: 6, least: 3 },
  { replicas: 3, maxSurge: '25%', maxUnavailable: '25%', most: 4, least: 3 },
  { replicas: 3, maxSurge: '10%', maxUnavailable: '50%', most: 4, least: 2 },
];

const version = (image: string, level = 'info') => [{ name: 'api', image, env: [{ name: 'LOG_LEVEL', value: level }] }];
const [v1, v2, v3, broken] = [version('api:1'), version('api:2'), version('api:3'), version('api:broken')];
const updates = [[v2], [version('api:1', 'debug')]];
const interruptedUpdates = [[v2], [v2, v3], [v2, v1], [broken, v3], [broken, v1]];

function versionOf(template: PodTemplateSpec | undefined): string {
  const { image, env } = template?.spec?.containers[0] ?? {};
  return `${image} with LOG_LEVEL=${env?.[0]?.value}`;
}

const desired = (set: ReplicaSet | undefined) => set?.spec?.replicas ?? 0;
const readyPods = ({ mirror }: ScenarioRun, set: ReplicaSet) =>
  mirror
    .all(pods)
    .filter((pod) => isControlledBy(pod.metadata, set) && isPodReady(pod) && !pod.metadata.deletionTimestamp).length;

function runReplicaSetController(world: ScenarioRun): void {
  const wire = world.wire('component');
  const life = { name: 'kube-controller-manager-1', alive: true, mute: false, die() {} };
  const fetch = (input: string, init?: RequestInit) => wire.fetch(life, input, init);
  const env = world.env(life.name, fetch);
  const client = new RestClient({ fetch, server: url, token: managerToken, userAgent: 'kube-controller-manager' });
  const informers = new InformerFactory(env, client);
  const controller = initReplicaSetController({
    ...{ env, client, informers, config: defaultConfig },
    recorder: (component) => newEventRecorder(env, client, { component }),
    controller: (name, options) => newController({ ...options, env, name }),
    onError: () => () => {},
  });
  informers.start(world.ended);
  void informers.waitForCacheSync(world.ended).then(() => controller.run(world.ended));
}

function checkRevisions(world: ScenarioRun): void {
  const versions = new Set<string>();
  world.on(deployments, ({ object, old, gone, replica }) => {
    if (!replica) versions.add(versionOf(object.spec?.template));
    else if (gone || !deepEqual(object.spec, old?.spec))
      world.violate(revisions, `${replica} changed the desired state of Deployment ${object.metadata.name}.`);
  });
  world.on(replicaSets, ({ object: set, old, gone, replica }) => {
    if (!replica || gone) return;
    const setVersion = versionOf(set.spec?.template);
    const fail = (problem: string) =>
      world.violate(revisions, `${replica} wrote ReplicaSet ${set.metadata.name} for ${setVersion}, ${problem}.`);
    const duplicate = world.mirror
      .all(replicaSets)
      .find((each) => each !== set && versionOf(each.spec?.template) === setVersion);
    if (getControllerOf(set.metadata)?.uid !== world.mirror.get(deployments, metadata.name)?.metadata.uid)
      fail('without the Deployment as the controller in its ownerReferences');
    if (!versions.has(setVersion)) fail('which the Deployment never specified');
    if (old && versionOf(old.spec?.template) !== setVersion) fail('by changing its template, which replaces no pods');
    if (duplicate) fail(`although ${duplicate.metadata.name} has the same template`);
  });
}

function checkBounds(world: ScenarioRun, strategy: (typeof strategies)[number], isExempt: () => boolean): void {
  const { replicas, maxSurge, maxUnavailable, most, least } = strategy;
  world.on(replicaSets, ({ object: set, old, gone, replica }) => {
    if (!replica || isExempt()) return;
    const [from, to] = [desired(old), gone ? 0 : desired(set)];
    const sets = world.mirror.all(replicaSets);
    const scaled = `${replica} scaled ReplicaSet ${set.metadata.name} from ${from} to ${to}`;
    const total = sets.reduce((sum, each) => sum + desired(each), 0);
    if (to > from && total > most) {
      const limit = `${replicas} replicas with maxSurge ${maxSurge} allow ${most}`;
      world.violate(surge, `${scaled}. The ReplicaSets now request ${total} pods, but ${limit}.`);
    }
    // A ready pod beyond spec.replicas is about to be deleted.
    const available = sets.reduce((sum, each) => sum + Math.min(desired(each), readyPods(world, each)), 0);
    if (to < Math.min(from, readyPods(world, set)) && available < least) {
      const limit = `${replicas} replicas with maxUnavailable ${maxUnavailable} require ${least}`;
      world.violate(availability, `${scaled}. That leaves ${available} available, but ${limit}.`);
    }
  });
}

function problemOf(world: ScenarioRun, replicas: number): string | undefined {
  const latest = versionOf(world.mirror.get(deployments, metadata.name)?.spec?.template);
  const sets = world.mirror.all(replicaSets);
  const current = sets.find(({ spec }) => versionOf(spec?.template) === latest);
  if (!current) return `there is no ReplicaSet for ${latest}`;
  const isDone = sets.every((set) => desired(set) === (set === current ? replicas : 0));
  if (isDone && readyPods(world, current) === replicas) return undefined;
  const states = sets.map(
    (set) =>
      `${set.metadata.name} (${set === current ? 'latest' : 'old'}) has spec.replicas ${desired(set)} and ${readyPods(world, set)} ready`,
  );
  return `the rollout to ${replicas} pods of ${latest} is incomplete: ${states.join('; ')}`;
}

async function scenario(world: ScenarioRun, plans: (typeof v1)[][]): Promise<void> {
  const { client, random, faults } = world;
  // Consecutive seeds cover all combinations.
  const { seed } = world.simulation;
  const strategy = strategies[seed % strategies.length] as (typeof strategies)[number];
  const plan = plans[(seed + Math.floor(seed / strategies.length)) % plans.length] ?? [];
  const { replicas, maxSurge, maxUnavailable } = strategy;
  const rounds = new Rounds(world);
  let changedAt = 0;
  const isExempt = () => rounds.count('a second replica') > 0 && world.elapsed() - changedAt < disagreementMs;
  checkRevisions(world);
  checkBounds(world, strategy, isExempt);
  await world.runPods({ succeeds: ({ spec }) => spec.containers[0]?.image !== 'api:broken', startMs: 8000 });
  runReplicaSetController(world);
  world.replicas.writable = ['replicasets', 'deployments', 'deployments/status'];
  world.replicas.start();

  await rounds.begin();
  const template = { metadata: { name: '', labels }, spec: { automountServiceAccountToken: false, containers: v1 } };
  const rollingUpdate = { maxSurge, maxUnavailable };
  const spec = { replicas, selector: { matchLabels: labels }, strategy: { rollingUpdate }, template };
  await client.create(deployments, { metadata, spec });
  await rounds.end(completion, () => problemOf(world, replicas));

  await rounds.begin();
  for (const containers of plan) {
    faults.nextPhase();
    changedAt = world.elapsed();
    const patch = { spec: { template: { spec: { containers } } } };
    await client.patch(deployments, metadata, 'application/merge-patch+json', patch);
    await world.sleep(pick(random, [1000, 3000, 12_000]));
  }
  await rounds.end(completion, () => problemOf(world, replicas));
}

const properties = [revisions, surge, availability, completion, quiescence];
const stage = (id: string, title: string, kinds: number, seeds: number, plans = interruptedUpdates) => ({
  ...{ id, title, properties, seeds },
  faults: faultKinds.slice(0, kinds),
  scenario: (world: ScenarioRun) => scenario(world, plans),
});

export const rollingUpdate: Assignment = {
  stages: [
    stage('rollout', 'Roll out within the bounds', 0, 5, updates),
    stage('rollover', 'Interrupted and failing rollouts', 0, 10),
    stage('faults', 'Errors, crashes and stale caches', 5, 15),
    stage('two-replicas', 'Two active replicas', 6, 10),
  ],
};
