// The incidents of the leader election assignment. Each starts with a stable leader and two standbys. Most leave one
// replica running, so that the others cannot hide its failure to recover.

import { unavailable } from '../external.ts';
import type { ScriptedFault } from '../faults.ts';
import type { Incident } from '../incidents.ts';
import { timeout } from '../interceptor.ts';
import { type Candidates, read, takeoverMs, update, write } from './candidates.ts';
import { foreignKey, leaseMs } from './checker.ts';

interface Roles {
  leader: string;
  standby: string;
  third: string;
  /** A seed plays its incident twice, with a variation. */
  again: boolean;
}

interface ElectionIncident extends Incident {
  /** Whom `what` describes. Defaults to the leader. */
  subject?: 'standby';
  script?(roles: Roles): ScriptedFault[];
  play(group: Candidates, roles: Roles): Promise<unknown>;
}

const outageMs = 20_000;
const stall = (name: string): ScriptedFault => ({ kind: 'stale caches', at: new RegExp(name), ms: outageMs });
/** Enough uncaught errors to take the work queue's backoff beyond the recovery time. */
const repeated = (call: RegExp) => Array<RegExp>(15).fill(call);

/** Makes a deposed leader lead again. */
async function reinstate(group: Candidates, leader: string): Promise<void> {
  await group.election.settle();
  await group.depose(leader);
}

export const incidents: ElectionIncident[] = [
  {
    kind: 'crashes',
    what: 'crashes, and then each replica in turn is the only one running',
    async play(group, { leader, standby, third, again }) {
      if (again) return group.depose(standby, third);
      await group.depose(standby);
      await reinstate(group, third);
      await reinstate(group, leader);
    },
  },
  {
    kind: 'crashes',
    what: 'restarts while it holds the Lease, and later stays down',
    async play(group, { leader, standby }) {
      group.runOnly();
      await group.world.sleep(1000);
      group.runOnly(leader);
      await reinstate(group, standby);
    },
  },
  {
    kind: 'crashes',
    what: 'restarts after its Lease has expired, and its first update fails',
    async play(group, { leader, again }) {
      group.runOnly();
      await group.world.sleep(leaseMs);
      group.runOnly(leader);
      await group.calls.fail(update(leader), again ? timeout : unavailable, takeoverMs);
    },
  },
  {
    kind: 'lost responses',
    subject: 'standby',
    what: 'takes over from a crashed leader, but never gets the response',
    async play(group, { standby, again }) {
      const call = await group.takeover(standby);
      await call?.arrive();
      if (!again) return call?.timeOut();
      group.runOnly();
      group.runOnly(standby);
    },
  },
  {
    kind: 'failed requests',
    subject: 'standby',
    what: 'is the only replica left, and each kind of call fails, some many times in a row',
    async play(group, { standby, again }) {
      const error = again ? timeout : unavailable;
      await group.depose(standby);
      await group.failInTurn(repeated(update(standby)), error);
      for (const call of [write, read, update]) {
        await group.world.sleep(6000);
        await group.calls.fail(call(standby), error, leaseMs);
      }
      // The last write follows no renewal, whose watch event would end the backoff. An earlier retry can end it once.
      const withoutEvent = [write(standby), update(standby), write(standby)];
      for (const calls of [repeated(write(standby)), withoutEvent, withoutEvent]) {
        await group.world.sleep(6000);
        await group.failInTurn(calls, error);
      }
    },
  },
  {
    kind: 'conflicts',
    subject: 'standby',
    what: 'tries to take over from a crashed leader, but backup-job is faster',
    play: async (group, { standby, again }) =>
      group.runJob(await group.takeover(standby), 2, again ? undefined : 'empty'),
  },
  {
    kind: 'conflicts',
    what: 'is the only replica left, and renews the Lease just after another client has labelled it',
    async play(group, { leader, again }) {
      group.runOnly(leader);
      (await group.calls.hold(update(leader), leaseMs))?.respond();
      await group.patchAsJob({ metadata: { labels: { [foreignKey]: again ? 'weekly' : 'hourly' } } });
    },
  },
  {
    kind: 'stale caches',
    subject: 'standby',
    what: "does not see the leader's renewals in its cache",
    script: ({ standby }) => [stall(standby)],
    play: ({ world }) => world.sleep(leaseMs),
  },
  {
    kind: 'partitions',
    what: 'cannot reach the API server for 20 s, but can reach the store. Later it is the only replica left',
    script: ({ leader }) => [stall(leader)],
    async play(group, { leader }) {
      await group.partition(leader, outageMs);
      await reinstate(group, leader);
    },
  },
  {
    kind: 'partitions',
    what: 'is the only replica left, and for 15 s can read the Lease but not update it',
    play(group, { leader, again }) {
      group.runOnly(leader);
      return group.calls.fail(update(leader), again ? timeout : unavailable, leaseMs, 15_000);
    },
  },
  {
    kind: 'slow calls',
    what: 'waits for the response to a renewal until the Lease has expired, and cannot renew it again',
    async play(group, { leader, again }) {
      if (!again) group.runOnly(leader);
      const call = await group.calls.hold(update(leader), leaseMs);
      await call?.arrive();
      group.world.simulation.after(again ? 15_000 : leaseMs + 50, () => call?.respond());
      await group.partition(leader, outageMs);
    },
  },
  {
    kind: 'slow calls',
    subject: 'standby',
    what: 'takes over from a crashed leader, waits long for the response, and cannot renew the Lease',
    async play(group, { standby, again }) {
      const call = await group.takeover(standby);
      await call?.arrive();
      group.world.simulation.after(again ? leaseMs + 50 : 3000, () => call?.respond());
      await group.partition(standby, 16_000);
    },
  },
  ...[read, write].map(
    (slow): ElectionIncident => ({
      kind: 'slow calls',
      what: `waits 15 s for ${slow === read ? 'a read of the Lease' : 'store.write'}, and cannot renew meanwhile`,
      async play(group, { leader, again }) {
        // A program may read the Lease twice in a cycle. The call that passes first selects which read is slow.
        const precedingCall = again ? write(leader) : update(leader);
        (await group.calls.hold(precedingCall, leaseMs))?.respond();
        const call = await group.calls.hold(slow(leader), leaseMs);
        await call?.arrive();
        await group.partition(leader, 15_000);
        if (again) call?.timeOut();
        else call?.respond();
      },
    }),
  ),
  {
    kind: 'slow calls',
    subject: 'standby',
    what: 'has slow reads of the Lease: one arrives just after the last renewal, and the next returns 9.8 s after it',
    async play(group, { leader, standby }) {
      const { world, calls } = group;
      group.runOnly(leader, standby);
      const lastRenewal = world.sleep(12_000).then(async () => (await calls.hold(update(leader), leaseMs))?.arrive());
      await group.suspend(standby, lastRenewal);
      group.runOnly(standby);
      await world.sleep(50);
      const [call] = await Promise.all([calls.hold(read(standby), 9750), world.sleep(9750)]);
      call?.respond();
    },
  },
  {
    kind: 'pauses',
    what: 'pauses just before store.write is sent, until another leader has written. Later it is the only replica left',
    async play(group, { leader }) {
      const { world, calls, election } = group;
      const call = await calls.hold(write(leader), leaseMs);
      const replaced = new Promise<void>((resolve) => {
        election.onSuccessor = resolve;
      });
      await group.suspend(leader, Promise.race([replaced, world.sleep(2 * takeoverMs)]));
      call?.respond();
      await reinstate(group, leader);
    },
  },
  {
    kind: 'late requests',
    what: 'gets a timeout for store.write, which arrives in its own next term, after a term of backup-job',
    async play(group, { leader, again }) {
      group.runOnly(leader);
      const call = await group.calls.hold(write(leader), leaseMs);
      call?.timeOut();
      group.election.onSuccessor = call?.arrive;
      const job = group.world.sleep(leaseMs + 100).then(() => group.runJob(undefined, 0, again ? 'absent' : undefined));
      await Promise.all([job, group.partition(leader, 12_000)]);
    },
  },
  {
    kind: 'late requests',
    what: 'and the other replicas have random faults for 20 s',
    play({ world }) {
      world.faults.nextPhase();
      return world.sleep(outageMs);
    },
  },
];
