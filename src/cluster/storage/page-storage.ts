// `drydock.cluster.storage`. The operations are loaded on demand.

import type { Cluster, ClusterStorage, ConfirmExistingData, OpenOptions, TransferOptions } from '../cluster.ts';
import { records } from './learner/records.ts';
import { findSandbox, updateSandbox } from './sandboxes/list.ts';
import { selectSandbox } from './sandboxes/navigation.ts';

export class PageStorage implements ClusterStorage {
  /** Resolves when no operation is in progress that a handover to another tab would interrupt. */
  settled: Promise<unknown> = Promise.resolve();
  readonly #cluster: Cluster;
  /** The ID of the sandbox in each file that `setAside` has returned. */
  readonly #asides = new WeakMap<Blob, string>();
  /** `open` has selected another sandbox, and the page has not been reloaded yet. */
  #opened = false;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  async save(options?: TransferOptions): Promise<Blob> {
    return (await import('./sandbox-file/export.ts')).exportSandbox(this.#cluster.config.name, options);
  }

  async saveAt(moment: { revision: number; time: number }): Promise<Blob> {
    return (await import('./sandbox-file/fork.ts')).exportAt(this.#cluster, moment);
  }

  async open(file: Blob, options: OpenOptions = {}): Promise<void> {
    const listed = findSandbox(this.#asides.get(file) ?? '');
    if (listed) updateSandbox(listed.id, { previous: this.#cluster.config.name });
    const { id } = listed ?? (await (await import('./operations.ts')).openSandboxFile(file, options));
    await (await import('./sandbox-file/export.ts')).flushRunning();
    history.replaceState(history.state, '', selectSandbox(id, location.hash));
    this.#opened = true;
    // The caller reloads the page next.
    await records.flush();
  }

  async setAside(): Promise<Blob | undefined> {
    const { exportSandbox } = await import('./sandbox-file/export.ts');
    const own = findSandbox(this.#cluster.config.name);
    const previous = this.#opened ? own : findSandbox(own?.previous ?? '');
    if (!previous) return undefined;
    const file = await exportSandbox(previous.id);
    this.#asides.set(file, previous.id);
    return file;
  }

  move(endpoints?: readonly string[], takeUp?: ConfirmExistingData): Promise<void> {
    return this.#track(this.#loadExternalEtcd().then(({ moveEtcd }) => moveEtcd(this.#cluster, endpoints, takeUp)));
  }

  forsake(): Promise<void> {
    return this.#track(this.#loadExternalEtcd().then(({ abandonEtcd }) => abandonEtcd(this.#cluster)));
  }

  async #loadExternalEtcd() {
    if (this.#cluster.dockerLink) throw new Error('the cluster of drydock up cannot use an external etcd');
    return import('./etcd/external-etcd.ts');
  }

  #track(work: Promise<void>): Promise<void> {
    this.settled = Promise.allSettled([this.settled, work]);
    return work;
  }
}
