// The incidents of the operator assignment. Most combine a step of a Database's life cycle with a disturbance.

import { unavailable } from '../external.ts';
import type { ScriptedFault } from '../faults.ts';
import type { Incident } from '../incidents.ts';
import { type HeldCall, timeout } from '../interceptor.ts';
import type { Actors } from './actors.ts';

type Action = 'create' | 'resize' | 'delete';

export interface OperatorIncident extends Incident {
  /** The user's first action, which determines whether "orders" must exist beforehand. */
  action: Action;
  script?: ScriptedFault[];
  play(actors: Actors): Promise<unknown>;
}

/** A call that every operator makes after the user's action, and after the call `follows`. */
interface Step {
  name: string;
  action: Action;
  call: RegExp;
  follows?: RegExp;
}

export const first = 'replica-1';
export const second = 'replica-2';
/** How long an incident waits for a call, which may be periodic. */
const waitMs = 65_000;
/** Longer than any grace period with which a program could still meet its deadlines. */
const longMs = 200_000;
const outageMs = 15_000;
const update = /(PUT|PATCH) databases\/orders$/;
const listInstances = /cloud\.list/;
const listDatabases = /GET databases$/;

const protect: Step = { name: 'adds its finalizer', action: 'create', call: update };
const create: Step = { name: 'calls cloud.create', action: 'create', call: /cloud\.create.*\)$/ };
const publish: Step = { name: 'updates the status', action: 'create', call: /orders\/status/, follows: create.call };
const resize: Step = { name: 'calls cloud.resize', action: 'resize', call: /cloud\.resize/ };
const remove: Step = { name: 'calls cloud.delete', action: 'delete', call: /cloud\.delete/ };
const release: Step = { name: 'removes its finalizer', action: 'delete', call: update, follows: remove.call };
const steps = [protect, create, publish, resize, remove, release];

/** One incident for each step. `disturb` runs before the program makes the step's call. */
function before(chosen: Step[], kind: string, what: string, disturb: (actors: Actors, call: RegExp) => unknown) {
  return chosen.map(
    ({ name, action, call, follows }): OperatorIncident => ({
      kind,
      action,
      what: `${name}, ${what}`,
      async play(actors) {
        await actors[action]();
        if (follows) (await actors.calls.hold(follows, waitMs))?.respond();
        await disturb(actors, call);
      },
    }),
  );
}

/** `disturb` runs while the step's call is held. */
function during(chosen: Step[], kind: string, what: string, disturb: (actors: Actors, call: HeldCall) => unknown) {
  return before(chosen, kind, what, async (actors, pattern) => {
    const call = await actors.calls.hold(pattern, waitMs);
    if (!call) return;
    await disturb(actors, call);
    await call.arrive();
    call.respond();
  });
}

async function whileDown({ world }: Actors, act: () => unknown): Promise<void> {
  world.replicas.stop(first);
  await act();
  await world.sleep(2000);
  world.replicas.start(first);
}

/** Reverts the action that started a step. */
const undo = (actors: Actors) => (actors.get()?.status?.instanceId ? actors.resize() : actors.delete());

const slowCalls: OperatorIncident[] = [
  ...during(
    [create, protect, publish, release],
    'slow calls',
    'while the backup controller writes the status',
    (actors) => actors.recordBackup(),
  ),
  ...during([create, protect, publish], 'slow calls', 'while the user deletes the Database', (actors) =>
    actors.delete(),
  ),
  ...during([create, resize], 'slow calls', 'while the user changes spec.size', (actors) => actors.resize()),
  ...during([remove], 'slow calls', 'which takes 200 s to arrive', ({ world }) => world.sleep(longMs)),
  ...during([create], 'slow calls', 'whose response takes 200 s', ({ world }, call) =>
    call.arrive().then(() => world.sleep(longMs)),
  ),
  ...[[listDatabases], [listDatabases, listInstances], [listInstances]].map(
    (lists): OperatorIncident => ({
      kind: 'slow calls',
      action: 'create',
      what: 'waits for a list while the user creates a Database',
      async play(actors) {
        // The first list is read before the Database exists, and the second after its instance has been created.
        const [early, late] = lists as [RegExp, RegExp?];
        const old = await actors.calls.hold(early, waitMs);
        const [recent] = await Promise.all([late && actors.calls.hold(late, 2000), old?.arrive()]);
        await actors.create();
        await actors.allowProgress();
        old?.respond();
        recent?.respond();
      },
    }),
  ),
];

const errors: OperatorIncident[] = [
  ...before(steps, 'failed requests', 'which fails for 15 s', ({ calls }, call) =>
    calls.fail(call, unavailable, waitMs, outageMs),
  ),
  ...before(
    [protect, publish, resize, remove],
    'failed requests',
    'which times out without an effect',
    ({ calls }, call) => calls.fail(call, timeout, waitMs, 3000),
  ),
  ...(['create', 'delete'] as const).map(
    (action): OperatorIncident => ({
      kind: 'failed requests',
      action,
      what: `cannot list instances while the user ${action}s a Database`,
      async play(actors) {
        await actors[action]();
        const call = action === 'create' ? await actors.calls.hold(create.call, waitMs) : undefined;
        await call?.arrive();
        call?.timeOut();
        await actors.calls.fail(listInstances, unavailable, outageMs, outageMs);
      },
    }),
  ),
  {
    kind: 'failed requests',
    action: 'resize',
    what: 'cannot read Databases for 15 s',
    play: ({ calls }) => calls.fail(/GET databases/, unavailable, waitMs, outageMs),
  },
  ...during([create, publish, remove], 'lost responses', 'and loses the response', (_, call) =>
    call.arrive().then(call.timeOut),
  ),
  ...during(
    [create, resize],
    'lost responses',
    'and loses the response while the user reverts the change',
    async (actors, call) => {
      await call.arrive();
      await undo(actors);
      call.timeOut();
    },
  ),
  ...during([create, publish, remove], 'crashes', 'and crashes', (actors, call) => whileDown(actors, call.arrive)),
  ...during([create, resize], 'crashes', 'and is down while the user reverts the change', (actors, call) =>
    whileDown(actors, () => call.arrive().then(() => undo(actors))),
  ),
  ...(['resize', 'delete'] as const).map(
    (action): OperatorIncident => ({
      kind: 'crashes',
      action,
      what: `is down while the user ${action}s a Database`,
      play: (actors) => whileDown(actors, () => actors[action]()),
    }),
  ),
];

const stall = (skip: number): ScriptedFault[] => [
  { kind: 'stale caches', at: new RegExp(`${first} WATCH databases`), skip, ms: longMs },
];

const orphans: OperatorIncident[] = [
  {
    kind: 'forced deletions',
    action: 'delete',
    what: 'is down while the user forces the deletion of all Databases, and then cloud.delete fails',
    async play(actors) {
      await whileDown(actors, () => actors.forceDelete().then(() => actors.forceDelete('users')));
      await actors.calls.fail(remove.call, unavailable, waitMs, 5000);
    },
  },
  {
    kind: 'forced deletions',
    action: 'delete',
    what: 'is down while the user replaces a Database',
    play: (actors) => whileDown(actors, () => actors.replace()),
  },
  ...during([create, resize, remove], 'forced deletions', 'while the user replaces the Database', (actors) =>
    actors.replace(),
  ),
  ...during([create], 'forced deletions', 'while the user forces the deletion', (actors) => actors.forceDelete()),
  ...[1, 2].map(
    (skip): OperatorIncident => ({
      kind: 'stale caches',
      action: 'create',
      what: 'does not see its own updates of a new Database, which the user then replaces',
      script: stall(skip),
      async play(actors) {
        await actors.create();
        await actors.world.sleep(longMs / 2);
        await actors.replace();
      },
    }),
  ),
];

/** Both replicas create an instance. The loser sees both before the winner publishes its own. */
const duplicates = (winningInstance: 'older' | 'newer', then: Action): OperatorIncident => ({
  kind: 'a second replica',
  action: 'create',
  what: `and ${second} call cloud.create at once. One loses the response and cannot update the status`,
  async play(actors) {
    const { world, calls } = actors;
    world.replicas.start(second);
    await actors.create();
    const both = await Promise.all([calls.hold(create.call, waitMs), calls.hold(create.call, waitMs)]);
    for (const call of both) await call?.arrive();
    const [winner, loser] = winningInstance === 'older' ? both : both.toReversed();
    loser?.timeOut();
    await calls.fail(publish.call, unavailable, 15_000, 20_000);
    winner?.respond();
    await world.until(() => actors.get()?.status?.instanceId, waitMs);
    await actors[then]();
  },
});

function overtake(actors: Actors): Promise<void> {
  actors.world.replicas.start(second);
  return actors.allowProgress();
}

const twoReplicas: OperatorIncident[] = [
  duplicates('older', 'resize'),
  duplicates('newer', 'resize'),
  duplicates('newer', 'delete'),
  ...during([create], 'a second replica', `which arrives after ${second} has done the same`, overtake),
  ...during([create], 'a second replica', `and ${second} finds the instance first`, (actors, call) =>
    call.arrive().then(() => overtake(actors)),
  ),
  ...during(
    [remove],
    'a second replica',
    `while ${second} provisions a new Database of the same name`,
    async (actors, call) => {
      await call.arrive();
      await actors.replace();
      await overtake(actors);
    },
  ),
  {
    kind: 'a second replica',
    action: 'delete',
    what: `does not see that the user replaces a Database, which ${second} provisions`,
    script: stall(0),
    play: (actors) => actors.replace().then(() => overtake(actors)),
  },
  {
    kind: 'a second replica',
    action: 'create',
    what: `waits for cloud.list while ${second} provisions a Database and stops, and the user deletes it`,
    async play(actors) {
      const list = await actors.calls.hold(listInstances, waitMs);
      await list?.arrive();
      await actors.create();
      await overtake(actors);
      actors.world.replicas.stop(second);
      await actors.delete();
      list?.respond();
      await actors.calls.fail(remove.call, unavailable, waitMs);
    },
  },
  {
    kind: 'a second replica',
    action: 'create',
    what: `waits for cloud.list while ${second} creates an instance and stops, and the user deletes the Database`,
    async play(actors) {
      const { world, calls } = actors;
      const list = await calls.hold(listInstances, waitMs);
      await list?.arrive();
      await actors.create();
      world.replicas.start(second);
      const call = await calls.hold(create.call, waitMs);
      await call?.arrive();
      world.replicas.stop(second);
      await actors.delete();
      call?.respond();
      list?.respond();
    },
  },
  ...during(
    [resize, create],
    'late requests',
    'which times out and arrives 200 s after the user has reverted the change',
    async (actors, call) => {
      call.timeOut();
      await undo(actors);
      await actors.world.sleep(longMs);
    },
  ),
  ...during([create], 'late requests', 'which times out and arrives 200 s later', ({ world }, call) => {
    call.timeOut();
    return world.sleep(longMs);
  }),
];

export const incidents = [...slowCalls, ...errors, ...orphans, ...twoReplicas];
