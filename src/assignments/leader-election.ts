// Assignment: leader election on a Lease. Three replicas compete, and the leader writes to a store that checks fencing
// tokens. A term is the time from one change of the Lease's holder to the next.

import { leases } from '../client/index.ts';
import { type Assignment, liveness, safety } from './assignment.ts';
import { ExternalService, rejection } from './external.ts';
import type { Replica } from './replicas.ts';
import type { ScenarioRun } from './world.ts';

const expiry = safety(
  'expiry',
  'A replica takes the Lease from another only if the holder has not renewed it for 10 s, and names only itself as the holder.',
);
const leadership = safety(
  'leadership',
  'A replica calls store.write only within 10 s after it acquired or renewed the Lease, and not after releasing it.',
);
const fencing = safety('fencing', 'The store never accepts a write from an earlier term after one from a later term.');
const progress = liveness(
  'progress',
  'From 30 s after the faults end, the Lease keeps its holder, and the store accepts a write at least every 5 s.',
);

const leaseMs = 10_000;
const faultMs = 20_000;
const names = ['replica-1', 'replica-2', 'replica-3'];
const seconds = (ms: number) => `${(ms / 1000).toFixed(1)} s`;

class Election {
  holder: string | undefined;
  term = 0;
  /** The latest write that the store accepted. */
  accepted = { term: 0, token: Number.NEGATIVE_INFINITY, writer: '', time: Number.NEGATIVE_INFINITY };
  lastRejection: string | undefined;
  readonly #world: ScenarioRun;
  readonly #store: ExternalService;
  /** Each replica's latest term, and when it last renewed it. */
  readonly #held = new Map<string, { term: number; renewed: number }>();

  constructor(world: ScenarioRun) {
    this.#world = world;
    this.#store = new ExternalService(world, 'store', 20);
    world.recording?.external('Store', []);
    world.on(leases, ({ object, gone, replica }) => {
      if (replica && object.metadata.name === 'writer')
        this.#leaseWritten(replica, gone ? undefined : object.spec?.holderIdentity || undefined);
    });
  }

  #leaseWritten(replica: string, holder: string | undefined): void {
    const world = this.#world;
    const previous = this.holder;
    if (holder !== previous) {
      if (holder && holder !== replica) world.violate(expiry, `${replica} set holderIdentity to "${holder}".`);
      const age = world.elapsed() - (this.#held.get(previous ?? '')?.renewed ?? Number.NEGATIVE_INFINITY);
      if (previous !== replica && age < leaseMs)
        world.violate(
          expiry,
          `${replica} took the Lease from ${previous}, which had written it ${seconds(age)} earlier.`,
        );
      if (previous === replica) this.#held.delete(replica);
      this.holder = holder;
      if (holder) this.term++;
    }
    if (holder === replica) this.#held.set(replica, { term: this.term, renewed: world.elapsed() });
  }

  async write(replica: Replica, token: unknown): Promise<void> {
    const world = this.#world;
    const { name } = replica;
    if (typeof token !== 'number')
      throw rejection('Invalid', `the token must be a number, not ${JSON.stringify(token)}`);
    const { term, renewed } = this.#held.get(name) ?? { term: 0, renewed: Number.NEGATIVE_INFINITY };
    const age = world.elapsed() - renewed;
    if (age > leaseMs) {
      const when = term ? `${seconds(age)} after its last renewal` : 'without holding the Lease';
      world.violate(leadership, `${name} called store.write ${when}. The holder is ${this.holder ?? 'not set'}.`);
    }
    this.#mayPause(replica, token);
    return this.#store.write(replica, `store.write(${token})`, () => {
      const last = this.accepted;
      if (token < last.token) {
        this.lastRejection = `token ${token} of ${name} is lower than ${last.token}`;
        this.#store.note(`rejects a write: ${this.lastRejection}`);
        throw rejection('Fenced', this.lastRejection);
      }
      this.#store.note(`accepts a write of ${name} with token ${token}`);
      world.recording?.external('Store', [`Highest token: ${token}`, `Last write: ${name}, in term ${term}`]);
      if (term < last.term)
        world.violate(
          fencing,
          `The store accepted a write of ${name} from term ${term} with token ${token}, after one of ${last.writer} from term ${last.term} with token ${last.token}.`,
        );
      this.accepted = { term, token, writer: name, time: world.elapsed() };
    });
  }

  #mayPause(replica: Replica, token: number): void {
    const world = this.#world;
    const pause = world.faults.count('store.write') === 2 && world.faults.draw('pauses', 'store.write', 0.7);
    if (!pause) return;
    const ms = 5000 + 17_000 * pause.random.next();
    pause.report(replica.name, `pauses for ${seconds(ms)} just before store.write(${token}) is sent`);
    replica.paused = world.sleep(ms);
  }
}

/** Lets faults occur, ends them, and checks for progress. */
async function round(world: ScenarioRun, election: Election): Promise<void> {
  const { faults, replicas } = world;
  const leader = election.holder ?? 'replica-1';
  replicas.lastError = undefined;
  faults.nextPhase();
  const crash = faults.draw('crashes', 'leader', 0.35);
  crash?.report(leader, 'crashes, and stays down for this round');
  if (crash) replicas.stop(leader);
  await world.sleep(faultMs);
  // Late in the round, when the leader is unlikely to crash before its Lease expires.
  const isolated = replicas.get(election.holder ?? '');
  const partition = isolated && faults.draw('partitions', 'leader', 0.5);
  if (partition) {
    const ms = 8000 + 12_000 * partition.random.next();
    partition.report(isolated.name, `cannot reach the API server for ${seconds(ms)}, but can reach the store`);
    isolated.mute = true;
    await world.sleep(ms);
    isolated.mute = false;
  }
  faults.stop();
  await Promise.all(names.map((name) => replicas.get(name)?.paused));
  await world.sleep(30_000);
  const { term, holder } = election;
  for (let second = 0; second < 12; second++) {
    await world.sleep(1000);
    if (election.term !== term)
      return world.violate(progress, `Without any fault, the Lease passed from ${holder} to ${election.holder}.`);
    const gap = world.elapsed() - election.accepted.time;
    if (gap <= 5000) continue;
    const facts = [
      `The store has accepted no write${Number.isFinite(gap) ? ` for ${seconds(gap)}` : ''}.`,
      holder ? `The holder is ${holder}${replicas.get(holder) ? '' : ', which is down'}.` : 'The Lease has no holder.',
      election.lastRejection && `The store's last rejection: ${election.lastRejection}.`,
      replicas.lastError && `The program's last uncaught error: ${replicas.lastError}`,
    ];
    return world.violate(progress, facts.filter(Boolean).join(' '));
  }
  if (crash) replicas.start(leader);
}

async function scenario(world: ScenarioRun): Promise<void> {
  const { faults, replicas } = world;
  const election = new Election(world);
  const spec = { leaseDurationSeconds: leaseMs / 1000, leaseTransitions: 0 };
  await world.client.create(leases, { metadata: { name: 'writer', namespace: 'default' }, spec });
  faults.nextPhase();
  const offsets = new Map<string, number>();
  for (const name of names) {
    const skew = faults.draw('clock skew', name, 0.4);
    if (!skew) continue;
    const ms = Math.round(60_000 * skew.random.next() - 30_000);
    skew.report(name, `has a clock that is ${seconds(Math.abs(ms))} ${ms > 0 ? 'ahead' : 'behind'}`);
    offsets.set(name, ms);
  }
  replicas.library = (replica) => {
    world.simulation.skew(replica.name, offsets.get(replica.name) ?? 0);
    return { identity: () => replica.name, store: { write: (token: unknown) => election.write(replica, token) } };
  };
  for (const name of names) replicas.start(name);
  await world.sleep(5000);
  for (let rounds = 0; rounds < (world.stage.faults.length > 0 ? 2 : 1); rounds++) await round(world, election);
}

const errors = ['failed requests', 'lost responses', 'conflicts', 'crashes', 'stale caches'];
const partitions = [...errors, 'partitions', 'clock skew'];
const properties = [expiry, leadership, progress];

export const leaderElection: Assignment = {
  stages: [
    { id: 'elect', title: 'Elect one leader', faults: [], properties, seeds: 6 },
    { id: 'failover', title: 'Errors and failover', faults: errors, properties, seeds: 12 },
    { id: 'partitions', title: 'Partitions and clock skew', faults: partitions, properties, seeds: 12 },
    {
      id: 'fencing',
      title: 'Pauses and fencing',
      faults: [...partitions, 'pauses', 'late requests'],
      properties: [...properties, fencing],
      seeds: 16,
    },
  ].map((stage) => ({ ...stage, budget: 2, scenario })),
};
