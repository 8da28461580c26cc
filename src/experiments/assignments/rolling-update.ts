// Assignment: a Deployment controller that replaces pods within maxSurge and maxUnavailable. These are its test cases;
// workloads/rollout-checker.ts has the properties.
//
// A strategy, which `setUp` takes, is written [replicas, maxSurge, maxUnavailable].

import { pick } from '../../base/env/random.ts';
import type { ReplicaSet } from '../../kubernetes/api/generated/types.ts';
import { pods, replicaSets } from '../../kubernetes/client/index.ts';
import type { Assignment } from './assignment.ts';
import type { ScriptedFault } from './faults.ts';
import { disagreementMs, properties } from './workloads/rollout-checker.ts';
import { broken, type RolloutDriver as Driver, type Strategy, startRolloutDriver } from './workloads/rollout-driver.ts';
import { errorKinds, failing, longStallMs, secondReplica, stagesFrom } from './workloads/stages.ts';

const v1 = { image: 'api:1' };
const v2 = { image: 'api:2' };
const v3 = { image: 'api:3' };
/** Long enough for a rollout to get as far as it can. */
const settleMs = 25_000;
const anyWrite = /(POST|PUT|PATCH) replicasets/;
const writeTo = (set: ReplicaSet | undefined) => new RegExp(`replicasets/${set?.metadata.name}$`);

async function slowPods({ setUp, round, update, hold, delayStatus, others, current }: Driver) {
  await setUp([3, 1, 0]);
  await others.coOwn(replicaSets, current());
  delayStatus();
  hold(v2, { free: 1, ms: 90_000 });
  await round([], () => update(v2, 90_000));
}

/** Progress needs maxUnavailable, which is 1.5 before rounding. The old pods never finish terminating. */
async function withoutSurge({ world, setUp, round, update, delayStatus, others }: Driver) {
  await setUp([3, 0, '50%']);
  for (const pod of world.mirror.all(pods)) await others.addFinalizer(pod);
  delayStatus();
  await round([], () => update({ level: 'debug' }));
}

/** Progress needs maxSurge, which is 0.1 before rounding. No container changes. */
async function smallChanges({ addForeignSet, setUp, round, rounds, update, others, current }: Driver) {
  await addForeignSet();
  await setUp([1, '10%', '99%']);
  await round([], () => update({ checksum: '9b2e' }));
  await round([], () => update({ checksum: '9b2e', team: 'checkout' }));
  await rounds.idle(() => others.annotate(replicaSets, current()));
}

/** The percentages need no rounding. */
async function autoscaled({ setUp, round, update, scale }: Driver) {
  await setUp([0, '50%', '25%']);
  await round([], () => scale(4));
  await round([], () => update({ graceSeconds: 10 }));
}

/** maxSurge exceeds replicas. */
async function owners({ world, round, create, deleteDeployment }: Driver) {
  const strategy: Strategy = [1, 2, 0];
  await round([], () => Promise.all([create(strategy), create(strategy, v1, 'api-canary')]));
  await round([], async () => {
    await deleteDeployment();
    await world.sleep(5000);
    await create(strategy, v2);
  });
}

/** Two old ReplicaSets have available pods, and one also has a Pending pod. */
async function rollover({ setUp, round, update, hold, delayStatus }: Driver) {
  await setUp([3, 1, 0]);
  hold(v2, { free: 1 });
  delayStatus();
  await round([], () => update(v2, settleMs).then(() => update(v3)));
}

async function rollbacks({ setUp, round, update, hold }: Driver) {
  await setUp([2, '0%', '50%']);
  await round([], () => update(broken, 90_000).then(() => update(v2)));
  hold(v3, { free: 1 });
  await round([], () => update(v3, settleMs).then(() => update(v1)));
}

/** The rollback finds its ReplicaSet complete. The next rollout starts with too few available pods. */
async function unhealthyPods({ world, setUp, round, update, others }: Driver) {
  await setUp([3, 1, 0]);
  const [first, second, third] = world.mirror.all(pods);
  await round([], () => update(broken, settleMs).then(() => update(v1)));
  await round([], async () => {
    await others.report(first, 'Running', 'False');
    await others.report(second, 'Unknown', 'Unknown');
    await others.report(third, 'Failed', 'False');
    await world.sleep(settleMs);
    await update(v2);
  });
}

/** The template changes while the cache lacks the program's last write: first a create, then an update. */
async function longStalls({ world, setUp, round, update, wake }: Driver) {
  await setUp([1, 1, 0]);
  for (const [from, to] of [
    [v2, v3],
    [v1, v2],
  ] as const)
    await round([{ kind: 'stale caches', at: /WATCH replicasets/, ms: longStallMs }], async () => {
      await update(from, longStallMs - 20_000);
      await wake();
      await world.sleep(1000);
      await update(to);
    });
}

/** A create, a scale-down and a scale-up fail. No event follows, so only a retry makes progress. */
async function failedRequests({ setUp, round, update, current }: Driver) {
  await setUp([1, 0, 1], [failing(anyWrite)]);
  const script = [failing(writeTo(current()))];
  await round(script, () => update(v2));
  await round(script, () => update(v1));
}

async function interruptions({ setUp, round, update }: Driver) {
  await setUp([2, 1, 0], [{ kind: 'slow responses', at: anyWrite, ms: 20_000 }]);
  const lost: ScriptedFault = { kind: 'lost responses', at: anyWrite, times: 3 };
  await round([lost, { kind: 'conflicts', at: anyWrite }], () => update(v2, settleMs));
  await round([{ kind: 'crashes', at: anyWrite, times: 4 }], () => update(v1, settleMs));
}

/** Two changes at a random interval, under random faults. */
async function randomUpdates({ world: { random }, setUp, round, update }: Driver) {
  await setUp([3, pick(random, [1, 2]), pick(random, [0, 1])], 'random');
  await round('random', async () => {
    await update(pick(random, [v2, broken]), pick(random, [1000, 3000, 12_000]));
    await update(pick(random, [v1, v3]));
  });
}

/**
 * Both replicas create the ReplicaSet, and after the exemption choose between two old ones, from the same state. They
 * choose at least six times, so that random choices rarely agree throughout.
 */
async function races({ world, setUp, round, update, hold }: Driver) {
  await setUp([12, 1, 0]);
  hold(v2, { free: 6 });
  await round([secondReplica], async () => {
    await update(v2, 3 * settleMs);
    world.faults.nextPhase([{ kind: 'slow responses', at: /GET replicasets/, times: 2, ms: 1000 }]);
    hold(v3, { ms: disagreementMs });
    await update(v3, 8 * settleMs);
  });
}

/** One replica acts on what it read several steps ago, which only a conditional write makes harmless. */
async function slowReplica({ world, setUp, round, update, hold }: Driver) {
  await setUp([3, 1, 0]);
  hold(v2, { ms: disagreementMs + 1000 });
  await round([secondReplica], async () => {
    await update(v2, disagreementMs);
    world.faults.nextPhase([{ kind: 'slow responses', at: /GET replicasets$/, ms: 20_000 }]);
    await world.sleep(settleMs);
  });
}

export const rollingUpdate: Assignment = {
  stages: stagesFrom(properties, startRolloutDriver, [
    {
      id: 'rollout',
      title: 'Roll out within the bounds',
      faults: [],
      cases: [slowPods, withoutSurge, smallChanges, autoscaled, owners],
    },
    {
      id: 'rollover',
      title: 'Interrupted and failing rollouts',
      faults: [],
      cases: [rollover, rollbacks, unhealthyPods],
    },
    {
      id: 'faults',
      title: 'Errors, crashes and stale caches',
      faults: [...errorKinds, 'stale caches'],
      cases: [longStalls, failedRequests, interruptions, randomUpdates],
    },
    { id: 'two-replicas', title: 'Two active replicas', faults: ['a second replica'], cases: [races, slowReplica] },
  ]),
};
