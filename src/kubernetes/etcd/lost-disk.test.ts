import { expect, test } from 'vitest';
import { type Disk, type Log, LostDiskError } from '../../base/env/disk.ts';
import { startCluster } from './testing/cluster.ts';

/** A disk with fault injection: `lose` deletes its data. */
class Failing implements Disk {
  readonly #disk: Disk;
  #fault: Error | undefined;

  constructor(disk: Disk) {
    this.#disk = disk;
  }

  async lose(): Promise<void> {
    await this.#disk.wipe();
    this.#fault = new LostDiskError('it');
  }

  async #try<T>(work: () => Promise<T>): Promise<T> {
    if (this.#fault) throw this.#fault;
    return work();
  }

  async openLog(name: string): Promise<Log> {
    const log = await this.#try(() => this.#disk.openLog(name));
    return {
      read: () => this.#try(() => log.read()),
      append: (data) => this.#try(() => log.append(data)),
      dropBefore: (first) => this.#try(() => log.dropBefore(first)),
      dropFrom: (first) => this.#try(() => log.dropFrom(first)),
      close: () => log.close(),
    };
  }

  get = (name: string) => this.#try(() => this.#disk.get(name));
  put = (name: string, value: Uint8Array) => this.#try(() => this.#disk.put(name, value));
  delete = (name: string) => this.#try(() => this.#disk.delete(name));
  setAside = () => this.#try(() => this.#disk.setAside());
  list = () => this.#try(() => this.#disk.list());

  async wipe(): Promise<void> {
    await this.#disk.wipe();
    this.#fault = undefined;
  }
}

async function startOnFailingDisks(seed: number, snapshotBytes: number) {
  const disks = new Map<string, Failing>();
  const wrap = (name: string, disk: Disk) => {
    const failing = new Failing(disk);
    disks.set(name, failing);
    return failing;
  };
  const cluster = await startCluster({ seed, wrap, config: { snapshotBytes } });
  const put = (key: string, value: string) => cluster.simulation.finish(cluster.client.put(key, value));
  const read = async () => {
    const { kvs } = await cluster.simulation.finish(cluster.client.range({ key: 'k', rangeEnd: 'l' }));
    return Object.fromEntries(kvs.map((kv) => [kv.key, kv.value]));
  };
  return { cluster, disks, put, read };
}

test.each([1, 2, 3, 4])('running members rewrite their deleted disks without data loss, seed %i', async (seed) => {
  // Odd seeds snapshot frequently; even seeds never do.
  const { cluster, disks, put, read } = await startOnFailingDisks(seed, seed % 2 ? 2000 : 1 << 24);
  const expected: Record<string, string> = {};
  for (let i = 0; i < 60; i++) {
    const key = `k${i % 13}`;
    expected[key] = `${i}`;
    await put(key, `${i}`);
    if (i === 20 || i === 45) for (const disk of disks.values()) await disk.lose();
  }
  await cluster.simulation.run(1000);
  expect(await read()).toEqual(expected);
  for (const name of cluster.names) cluster.kill(name);
  for (const name of cluster.names) await cluster.start(name);
  await cluster.simulation.run(3000);
  expect(await read()).toEqual(expected);
  await put('k0', 'after');
  expect(await read()).toMatchObject({ k0: 'after' });
});
