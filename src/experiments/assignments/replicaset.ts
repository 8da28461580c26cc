// Assignment: a ReplicaSet controller. These are its test cases; workloads/replicaset-checker.ts has the properties.

import { pick, randomInt } from '../../base/env/random.ts';
import { pods } from '../../kubernetes/client/index.ts';
import type { Assignment } from './assignment.ts';
import type { ScriptedFault } from './faults.ts';
import { properties } from './workloads/replicaset-checker.ts';
import { type ReplicaSetDriver as Driver, startReplicaSetDriver } from './workloads/replicaset-driver.ts';
import { errorKinds, failing, longStallMs, secondReplica, stagesFrom } from './workloads/stages.ts';

/** `api.apply` creates with PATCH. */
const creation = /(POST|PATCH) pods/;
const deletion = /DELETE pods/;
const statusUpdate = /PUT replicasets/;
/** The grace period of a forced deletion, in seconds. */
const immediately = 0;
const stalePods = (ms: number, skip = 0): ScriptedFault => ({ kind: 'stale caches', at: /WATCH pods/, ms, skip });

async function scaling({ addForeignPods, setUp, round, rounds, scale, changeTemplate, wake }: Driver) {
  await addForeignPods();
  await setUp(2);
  await round([], () => Promise.all([scale(6), scale(2, 'web-canary')]));
  await round([], () => scale(4));
  await round([], changeTemplate);
  await round([], () => scale(5));
  await round([], () => scale(0));
  await round([], () => scale(1));
  await rounds.idle(() => wake(0));
}

/** Each round changes one thing, so that two miscounts cannot cancel out. */
async function podStates({ setUp, round, others, active, scale, deletePod, keepNextPodPending }: Driver) {
  await setUp(4);
  const [first, second, third, fourth] = active();
  await round([], () => others.report(first, 'Running', 'False'));
  await round([], () => others.report(first, 'Unknown', 'Unknown'));
  await round([], () => others.report(first, 'Running', 'True'));
  await round([], () => others.report(second, 'Failed', 'False'));
  await round([], () => others.report(third, 'Succeeded', 'False'));
  await round([], () => others.addFinalizer(fourth).then(() => deletePod(fourth)));
  keepNextPodPending();
  await round([], () => scale(5));
  await round([], () => scale(3));
  for (const pod of active()) await others.addFinalizer(pod);
  await round([], () => scale(1));
  await round([], () => scale(0));
}

async function owners({ world, setUp, round, others, active, create, deleteSet, deletePod }: Driver) {
  await setUp(2);
  await round([], () => others.coOwn(pods, active()[1]));
  await round([], () => deletePod(active()[0], immediately));
  await round([], () => deleteSet().then(() => create('web', 2)));
  await round([], async () => {
    await deleteSet();
    await world.sleep(5000);
    await create('web', 1, 'web:2');
  });
}

/** Random actions in quick succession, under random faults. */
async function randomActions({ world, setUp, round, others, active, scale, deletePod }: Driver) {
  const { random } = world;
  const victim = (number: number) => active()[number % active().length];
  const actions: ((number: number) => Promise<unknown>)[] = [
    (number) => scale(number),
    (number) => scale(number, 'web-canary'),
    (number) => deletePod(victim(number)),
    (number) => others.report(victim(number), 'Failed', 'False'),
  ];
  await setUp(2 + randomInt(random, 2), 'random');
  for (let count = 0; count < 2; count++)
    await round('random', async () => {
      await scale(randomInt(random, 5));
      await world.sleep(pick(random, [10, 500, 4000]));
      await pick(random, actions)(randomInt(random, 4));
    });
}

/** No event follows these failures, so only a retry makes progress. */
async function failedRequests({ setUp, round, others, active, scale }: Driver) {
  await setUp(1);
  await round([failing(creation)], () => scale(2));
  await round([failing(statusUpdate)], () => others.report(active()[0], 'Running', 'False'));
  await round([{ kind: 'conflicts', times: 2 }], () => others.report(active()[0], 'Running', 'True'));
  await round([{ kind: 'failed requests', at: creation, skip: 1 }], () => scale(4));
  await round([failing(deletion)], () => scale(3));
}

async function interruptions({ setUp, round, active, scale, deletePod, wake }: Driver) {
  await setUp(1);
  await round([{ kind: 'crashes', at: creation }], () => scale(3));
  await round([{ kind: 'crashes' }], () => deletePod(active()[0], immediately));
  await round([{ kind: 'crashes', at: deletion }], () => scale(1));
  await round([{ kind: 'lost responses', at: creation, skip: 1 }], () => scale(4));
  await round([{ kind: 'lost responses', at: deletion }], () => scale(2));
  await round([{ kind: 'slow responses', at: creation, ms: 20_000 }], () => scale(4).then(() => wake(15_000)));
}

async function longStalls({ setUp, round, scale, wake }: Driver) {
  const wakeDuringStall = () => wake(1000, 1000, 1000, 40_000, longStallMs - 50_000, 1000);
  await setUp(2);
  await round([stalePods(longStallMs)], () => scale(5).then(wakeDuringStall));
  await round([stalePods(longStallMs)], () => scale(2).then(wakeDuringStall));
}

async function partialViews({ world, setUp, round, active, scale, deletePod, wake }: Driver) {
  const stall = stalePods(30_000);
  const scaleAndWake = (replicas: number) => scale(replicas).then(() => wake(2000, 20_000));
  await setUp(1);
  // The cache shows only the first of two new pods.
  await round([stalePods(30_000, 1)], () => scaleAndWake(3));
  // The ReplicaSet is stale, and its pods are not.
  await round([{ ...stall, at: /WATCH replicasets/ }], () => scale(1).then(() => deletePod(active()[0])));
  // A reconcile fails between two creations.
  await round([stall, { kind: 'failed requests', at: creation, skip: 1 }], () => scaleAndWake(3));
  // The spec changes again, and the other ReplicaSet is reconciled, while a creation is unobserved.
  await round([stall], async () => {
    await scale(4);
    await world.sleep(2000);
    await scale(0, 'web-canary');
    await scaleAndWake(5);
  });
  // A pod is removed before its creation returns, so no reconcile finds it in the cache.
  await round([{ kind: 'slow responses', at: creation, ms: 5000 }], async () => {
    await scale(6);
    await world.until(() => active().length === 6, 30_000);
    await deletePod(active()[5], immediately);
  });
}

async function races({ world, setUp, round, others, web, scale }: Driver) {
  // Both replicas decide from the same state.
  const race = (replicas: number) =>
    round([secondReplica], () => {
      const slowLists: ScriptedFault = { kind: 'slow responses', at: /GET pods/, times: 2, ms: 1000 };
      world.faults.nextPhase([slowLists, { ...stalePods(3000), times: 2 }]);
      return scale(replicas);
    });
  await setUp(7);
  for (const replicas of [4, 2, 1, 3]) await race(replicas);
  await round([], () => others.addCondition(web()).then(() => scale(2)));
}

export const replicaSet: Assignment = {
  stages: stagesFrom(properties, startReplicaSetDriver, [
    {
      id: 'reconcile',
      title: 'Keep the number of pods',
      faults: [],
      cases: [scaling, podStates, owners, randomActions],
    },
    {
      id: 'errors',
      title: 'Errors and crashes',
      faults: [...errorKinds],
      cases: [failedRequests, interruptions, randomActions],
    },
    { id: 'stale-caches', title: 'Stale caches', faults: ['stale caches'], cases: [longStalls, partialViews] },
    { id: 'two-replicas', title: 'Two active replicas', faults: ['a second replica'], cases: [races] },
  ]),
};
