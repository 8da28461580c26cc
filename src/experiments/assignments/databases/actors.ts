// The user and the backup controller of the operator assignment. Incidents concern the Database "orders", which is
// backed up. "users" is not, and so has no other finalizers.

import { ignoreNotFound, type RestClient } from '../../../kubernetes/client/index.ts';
import { Cloud, gradedConnection } from '../cloud.ts';
import { Interceptor } from '../interceptor.ts';
import { Rounds } from '../rounds.ts';
import type { ScenarioRun } from '../world.ts';
import { Checker, convergence, noLeak } from './checker.ts';
import { backupPrefix, type Database, databases, nameOf, programFinalizers } from './resource.ts';

/** Resizes alternate between these, so that a second one restores a size that the program may have recorded. */
export const sizes = [20, 40] as const;
const backupFinalizeMs = 3000;
const maxProgressSeconds = 40;
const stableSeconds = 3;
const maxSettleSeconds = 25;
const merge = 'application/merge-patch+json';
const keyOf = (name: string) => ({ name, namespace: 'default' });

export class Actors {
  readonly world: ScenarioRun;
  readonly calls: Interceptor;
  readonly cloud: Cloud;
  readonly rounds: Rounds;
  readonly #checker: Checker;
  readonly #backup: RestClient;

  constructor(world: ScenarioRun) {
    this.world = world;
    this.calls = new Interceptor(world);
    this.cloud = new Cloud(world, gradedConnection(world, this.calls));
    this.rounds = new Rounds(world);
    this.#checker = new Checker(world, this.cloud);
    this.#backup = world.clientFor('other');
    world.on(databases, ({ object, gone }) => {
      const { name, uid, deletionTimestamp } = object.metadata;
      if (gone || !deletionTimestamp || programFinalizers(object).length > 0) return;
      // Fails if the user has forced the deletion meanwhile.
      const finalize = () => this.#backup.patch(databases, keyOf(name), merge, { metadata: { uid, finalizers: null } });
      world
        .sleep(backupFinalizeMs)
        .then(finalize)
        .catch(() => {});
    });
  }

  get(name = 'orders'): Database | undefined {
    return this.world.mirror.get(databases, name);
  }

  async create(name = 'orders'): Promise<void> {
    if (this.get(name)) return;
    const schedule = { [`${backupPrefix}schedule`]: 'daily' };
    const backedUp = { labels: schedule, annotations: schedule, finalizers: [`${backupPrefix}catalog`] };
    const metadata = { ...keyOf(name), ...(name === 'orders' && backedUp) };
    await this.world.client.create(databases, { metadata, spec: { size: sizes[0] } });
  }

  async resize(name = 'orders'): Promise<void> {
    const size = sizes.find((each) => each !== this.get(name)?.spec.size);
    await this.world.client.patch(databases, keyOf(name), merge, { spec: { size } }).catch(ignoreNotFound);
  }

  async delete(name = 'orders'): Promise<void> {
    await this.world.client.delete(databases, keyOf(name)).catch(ignoreNotFound);
  }

  async forceDelete(name = 'orders'): Promise<void> {
    const { client, recording } = this.world;
    const database = this.get(name);
    if (!database) return;
    if (!database.metadata.deletionTimestamp) await this.delete(name);
    recording?.note('kubectl', `removes the finalizers of ${nameOf(database)}`, 'fault');
    await client.patch(databases, keyOf(name), merge, { metadata: { finalizers: null } }).catch(ignoreNotFound);
  }

  /** Replaces the Database at once by another of the same name. */
  async replace(): Promise<void> {
    await this.forceDelete();
    await this.world.until(() => !this.get(), 1000);
    await this.create();
  }

  async recordBackup(): Promise<void> {
    const body = { status: { lastBackup: new Date(this.world.simulation.now()).toISOString() } };
    const path = this.#backup.path(databases, 'default', 'orders', 'status');
    await this.#backup.request('PATCH', path, { body, contentType: merge }).catch(ignoreNotFound);
  }

  /** Adds a finalizer after the program's, which is then neither the first nor the last. */
  async appendFinalizer(): Promise<void> {
    const finalizers = [...new Set(this.get()?.metadata.finalizers).add(`${backupPrefix}snapshots`)];
    await this.#backup.patch(databases, keyOf('orders'), merge, { metadata: { finalizers } });
  }

  /** Gives the program time to converge, but does not require it: a call may still be held. */
  async allowProgress(): Promise<void> {
    for (let second = 0; second < maxProgressSeconds && this.#checker.problem(); second++) await this.world.sleep(1000);
  }

  /** Like `endRound`, but returns as soon as the desired state has lasted for 3 s. */
  async settle(): Promise<void> {
    let convergedSeconds = 0;
    for (let second = 0; convergedSeconds < stableSeconds; second++) {
      if (second === maxSettleSeconds) return this.endRound();
      await this.world.sleep(1000);
      const hasConverged = !this.#checker.problem() && !this.#checker.leak();
      convergedSeconds = hasConverged ? convergedSeconds + 1 : 0;
    }
  }

  async endRound(): Promise<void> {
    await this.rounds.end(convergence, () => this.#checker.problem());
    if (this.#checker.leak()) await this.rounds.end(noLeak, () => this.#checker.leak());
  }
}
