// What a scenario can do to the candidates for the Lease: the program's three replicas, and a backup job.

import { leases, type RestClient } from '../../../kubernetes/client/index.ts';
import { type HeldCall, Interceptor } from '../interceptor.ts';
import type { ScenarioRun } from '../world.ts';
import { acquireMs, Election, leaseMs } from './checker.ts';

export const names = ['replica-1', 'replica-2', 'replica-3'];
export const leaseKey = { name: 'writer', namespace: 'default' };
export const read = (replica: string): RegExp => new RegExp(`${replica} GET leases`);
export const update = (replica = ''): RegExp => new RegExp(`${replica} (PUT|PATCH) leases/writer`);
export const write = (replica: string): RegExp => new RegExp(`${replica} store`);
/** A correct program takes over within this time. */
export const takeoverMs = 30_000;
const renewalMarginMs = 200;
export const hourMs = 3_600_000;

export class Candidates {
  readonly world: ScenarioRun;
  readonly calls: Interceptor;
  readonly election: Election;
  readonly #job: RestClient;

  constructor(world: ScenarioRun) {
    this.world = world;
    this.calls = new Interceptor(world);
    this.election = new Election(world, this.calls);
    this.#job = world.clientFor('other');
  }

  /** Starts these replicas, and crashes the others. */
  runOnly(...running: string[]): void {
    const { replicas, recording } = this.world;
    for (const name of names) {
      if (running.includes(name)) {
        if (!replicas.get(name)) replicas.start(name);
      } else if (replicas.get(name)) {
        recording?.note(name, 'crashes and stays down', 'fault');
        replicas.stop(name);
      }
    }
  }

  /** Like `runOnly`. In a stage with late requests, the leader's last write arrives just after its successor's first. */
  async depose(...running: string[]): Promise<void> {
    const { holder } = this.election;
    if (holder && !running.includes(holder) && this.world.stage.faults.includes('late requests')) {
      const late = await this.calls.hold(write(holder), leaseMs);
      this.election.onSuccessor = late?.arrive;
    }
    this.runOnly(...running);
  }

  /** Leaves only `successor` running, and holds the update with which it takes over. */
  async takeover(successor: string): Promise<HeldCall | undefined> {
    await this.depose(successor);
    return this.calls.hold(update(successor), takeoverMs);
  }

  /** Fails updates and writes in this order. The only running replica must attempt each within the recovery time. */
  async failInTurn(patterns: RegExp[], errorFor: (call: string) => Error): Promise<void> {
    for (const pattern of patterns)
      if (!(await this.calls.fail(pattern, errorFor, takeoverMs))) return this.election.reportSilence();
  }

  /** Fails a replica's requests for the Lease. */
  async partition(name: string, ms: number): Promise<void> {
    const replica = this.world.replicas.get(name);
    if (!replica) return;
    replica.isLeaseBlocked = true;
    await this.world.sleep(ms);
    replica.isLeaseBlocked = false;
  }

  /** Holds a replica's requests and responses until `end` resolves. */
  async suspend(name: string, end: Promise<unknown>): Promise<void> {
    const replica = this.world.replicas.get(name);
    if (replica) replica.paused = end.then(() => {});
    await end;
  }

  patchAsJob(patch: object): Promise<unknown> {
    return this.#job.patch(leases, leaseKey, 'application/merge-patch+json', patch);
  }

  /**
   * The job acquires the Lease just ahead of a candidate's update, if the rules allow it, and renews it just in time.
   * With `release`, it then leaves holderIdentity in that state.
   */
  async runJob(attempt: HeldCall | undefined, renewals: number, release?: 'empty' | 'absent'): Promise<void> {
    const { world } = this;
    const skew = world.stage.faults.includes('clock skew') ? -5 * hourMs : 0;
    const renew = () => {
      // A MicroTime has six decimal places.
      const renewTime = new Date(world.simulation.now() + skew).toISOString().replace('Z', '000Z');
      return this.patchAsJob({ spec: { holderIdentity: 'backup-job', renewTime } });
    };
    attempt?.respond();
    if (this.election.age() < leaseMs) return;
    await renew();
    for (let count = 0; count < renewals; count++) {
      await world.sleep(leaseMs - renewalMarginMs);
      await renew();
    }
    // The release comes so soon after the last renewal that a candidate which waits for that renewal to expire misses
    // the deadline for acquiring a free Lease.
    await world.sleep((leaseMs - acquireMs) / 2);
    if (release) await this.patchAsJob({ spec: { holderIdentity: release === 'empty' ? '' : null } });
  }
}
