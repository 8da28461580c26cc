// The properties of the leader election assignment, and the store that checks fencing tokens. A term is the time from
// one change of the Lease's holder to the next.

import type { Lease } from '../../../kubernetes/api/generated/types.ts';
import { leases } from '../../../kubernetes/client/index.ts';
import { liveness, safety } from '../assignment.ts';
import { ExternalService, rejection } from '../external.ts';
import type { Interceptor } from '../interceptor.ts';
import type { Culprit } from '../protocol.ts';
import type { Replica } from '../replicas.ts';
import type { Write } from '../simulation/world.ts';
import type { ScenarioRun } from '../world.ts';

export const expiry = safety(
  'expiry',
  'A replica takes the Lease from another holder only if that has not renewed it for 10 s, and names only itself as the holder.',
);
export const leadership = safety(
  'leadership',
  'A replica calls store.write only within 10 s after it acquired or renewed the Lease, and not after releasing it.',
);
export const ownership = safety(
  'ownership',
  'The program does not delete the Lease, or change its leaseDurationSeconds or the labels and annotations of others.',
);
export const fencing = safety(
  'fencing',
  'The store never accepts a write from an earlier term after one from a later term.',
);
export const progress = liveness(
  'progress',
  'Without faults, a replica acquires a Lease that has no holder within 9 s. From 30 s after the faults end, the Lease keeps its holder, and the store accepts a write at least every 5 s.',
);

export const leaseMs = 10_000;
export const acquireMs = 9000;
/** A label and an annotation that belong to another client. */
export const foreignKey = 'backup.example.org/schedule';
const recoveryMs = 30_000;
const maxGapMs = 5000;
/** Covers the latency of calls without faults, so that it decides no verdict. */
const toleranceMs = 100;
const maxStoreLatencyMs = 20;
const pollMs = 1000;
const never = Number.NEGATIVE_INFINITY;
const seconds = (ms: number) => `${(ms / 1000).toFixed(1)} s`;

export class Election {
  holder: string | undefined;
  term = 0;
  /** Runs once, after the store has accepted the first write of a new term. */
  onSuccessor: (() => void) | undefined;
  /** The latest write that the store accepted. */
  #accepted = { term: 0, token: never, writer: '', time: never };
  #lastRejection: string | undefined;
  readonly #world: ScenarioRun;
  readonly #store: ExternalService;
  /** Each holder's latest term, and when it last renewed it. */
  readonly #held = new Map<string | undefined, { term: number; renewed: number }>();

  constructor(world: ScenarioRun, calls: Interceptor) {
    this.#world = world;
    this.#store = new ExternalService(world, calls, 'store', maxStoreLatencyMs);
    world.recording?.external('Store', []);
    world.on(leases, (write) => {
      if (write.object.metadata.name !== 'writer') return;
      if (write.replica) this.#check(write);
      this.#track(write);
    });
  }

  /** The ms since a holder last wrote the Lease. */
  age(holder = this.holder): number {
    return this.#world.elapsed() - (this.#held.get(holder)?.renewed ?? never);
  }

  culprit(field = 'spec.holderIdentity'): Culprit {
    return { object: this.#world.mirror.get(leases, 'writer'), field };
  }

  async write(replica: Replica, token: unknown): Promise<void> {
    const world = this.#world;
    const { name } = replica;
    if (typeof token !== 'number') {
      this.#lastRejection = `the token must be a number, not ${JSON.stringify(token)}`;
      throw rejection('Invalid', this.#lastRejection);
    }
    const term = this.#held.get(name)?.term ?? 0;
    if (this.age(name) > leaseMs) {
      const when = term ? `${seconds(this.age(name))} after its last renewal` : 'without holding the Lease';
      const message = `${name} called store.write ${when}. The holder is ${this.holder ?? 'not set'}.`;
      world.violate(leadership, message, this.holder === name ? this.culprit('spec.renewTime') : this.culprit());
    }
    return this.#store.write(replica, `store.write(${token})`, () => this.#receive(name, term, token));
  }

  /** Call it when the Lease has just been released. */
  async requireAcquisition(): Promise<void> {
    const world = this.#world;
    const holder = () => world.mirror.get(leases, 'writer')?.spec?.holderIdentity;
    if (await world.until(holder, acquireMs + toleranceMs)) return;
    const state = holder() === '' ? 'empty' : 'absent';
    const message = `No replica has acquired the Lease 9 s after its release. Its holderIdentity is ${state}.`;
    world.violate(progress, message + world.replicas.errorHint(), this.culprit());
  }

  /** Ends the faults, and waits until one leader has been writing for `stableMs`. */
  async settle(stableMs = 12_000): Promise<void> {
    const world = this.#world;
    world.faults.stop();
    const deadline = Math.max(world.elapsed(), world.faults.endsAt) + recoveryMs;
    let stableSince = deadline - recoveryMs;
    while (world.elapsed() - stableSince < stableMs) {
      const { term, holder } = this;
      const msUntilOverdue = this.#accepted.time + maxGapMs + toleranceMs - world.elapsed();
      const isRecovering = world.elapsed() < deadline;
      await world.sleep(msUntilOverdue > 0 ? Math.min(msUntilOverdue + 1, pollMs) : pollMs);
      const gap = world.elapsed() - this.#accepted.time;
      if (this.term === term && gap <= maxGapMs + toleranceMs) continue;
      stableSince = Math.max(stableSince, world.elapsed());
      if (isRecovering) continue;
      if (this.term === term) return this.reportSilence();
      const message = `The Lease passed from ${holder ?? 'no holder'} to ${this.holder ?? 'no holder'}, over 30 s after the last fault.`;
      return world.violate(progress, message, this.culprit());
    }
  }

  #check({ object, old, gone, replica }: Write<Lease>): void {
    const world = this.#world;
    if (gone) world.violate(ownership, `${replica} deleted the Lease.`, { object });
    const holder = object.spec?.holderIdentity || undefined;
    if (holder !== this.holder) {
      if (holder && holder !== replica)
        world.violate(expiry, `${replica} set holderIdentity to "${holder}".`, this.culprit());
      if (this.holder !== replica && this.age() < leaseMs - toleranceMs) {
        const message = `${replica} took the Lease ${seconds(this.age())} after its holder, ${this.holder}, had written it.`;
        world.violate(expiry, message, this.culprit());
      }
    }
    const duration = object.spec?.leaseDurationSeconds;
    if (duration !== leaseMs / 1000) {
      const message = `${replica} changed leaseDurationSeconds from 10 to ${duration ?? 'nothing'}.`;
      world.violate(ownership, message, this.culprit('spec.leaseDurationSeconds'));
    }
    for (const map of ['labels', 'annotations'] as const) {
      if (object.metadata[map]?.[foreignKey] === old?.metadata[map]?.[foreignKey]) continue;
      const message = `${replica} overwrote ${foreignKey} in the Lease's ${map}.`;
      world.violate(ownership, message, this.culprit(`metadata.${map}`));
    }
  }

  #track({ object: { spec }, old, replica }: Write<Lease>): void {
    const holder = spec?.holderIdentity || undefined;
    if (holder !== this.holder) {
      if (this.holder === replica) this.#held.delete(replica);
      this.holder = holder;
      if (holder) this.term++;
    }
    const isRenewal = replica ? holder === replica : spec?.renewTime !== old?.spec?.renewTime;
    if (holder && isRenewal) this.#held.set(holder, { term: this.term, renewed: this.#world.elapsed() });
  }

  #receive(writer: string, term: number, token: number): void {
    const world = this.#world;
    const last = this.#accepted;
    if (token < last.token) {
      this.#lastRejection = `token ${token} of ${writer} is lower than ${last.token}`;
      this.#store.note(`rejects a write: ${this.#lastRejection}`);
      throw rejection('Fenced', this.#lastRejection);
    }
    this.#store.note(`accepts a write of ${writer} with token ${token}`);
    world.recording?.external('Store', [`Highest token: ${token}`, `Last write: ${writer}, in term ${term}`]);
    if (term < last.term) {
      const message = `The store accepted token ${token} from term ${term} after token ${last.token} from term ${last.term}: a late write of ${writer} followed one of ${last.writer}.`;
      world.violate(fencing, message, { external: 'Last write' });
    }
    this.#accepted = { term, token, writer, time: world.elapsed() };
    this.#lastRejection = undefined;
    if (term > last.term) {
      this.onSuccessor?.();
      this.onSuccessor = undefined;
    }
  }

  /** Fails the run because the store's next write is overdue. */
  reportSilence(): void {
    const gap = this.#world.elapsed() - this.#accepted.time;
    const { holder } = this;
    const { replicas } = this.#world;

    const facts: string[] = [];
    if (this.#lastRejection) facts.push(`The store rejected the last write: ${this.#lastRejection}.`);
    const duration = Number.isFinite(gap) ? ` for ${seconds(gap)}` : '';
    facts.push(`No write has been accepted${duration}.`);
    if (!holder) facts.push('The Lease has no holder.');
    else if (replicas.get(holder)) facts.push(`The holder is ${holder}.`);
    else facts.push(`The holder is ${holder}, which is down.`);

    const culprit = this.#lastRejection ? { external: 'Highest token' } : this.culprit();
    this.#world.violate(progress, facts.join(' ') + replicas.errorHint(), culprit);
  }
}
