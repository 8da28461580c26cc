// A simulated kubeadm-style cluster as a sandbox. Its disks are in memory, because IndexedDB would make the simulation
// nondeterministic. They pass through a fake IndexedDB, by way of the Disk interface, whenever the sandbox is copied.

import type { Disk } from '../../../src/base/env/disk.ts';
import { createMemoryDisks, type MemoryDisks } from '../../../src/base/env/simulated/memory-disk.ts';
import { openIndexedDbDisk } from '../../../src/base/env/worker/indexeddb-disk.ts';
import { checksum } from '../../../src/base/lib/encoding/checksum.ts';
import type { WorkerCluster } from '../../../src/cluster/browser/worker-cluster.ts';
import { type ClusterConfig, controlPlaneNodes, processes } from '../../../src/cluster/config/config.ts';
import type { Sandbox } from '../../../src/cluster/sandbox/kinds.ts';
import { createBackup } from '../../../src/cluster/storage/backup/create.ts';
import { openBackup } from '../../../src/cluster/storage/backup/file.ts';
import { restoreBackup } from '../../../src/cluster/storage/backup/restore.ts';
import { diskOf } from '../../../src/cluster/storage/names.ts';
import { exportSandbox } from '../../../src/cluster/storage/sandbox-file/export.ts';
import { createSandbox, duplicateSandbox, importSandbox } from '../../../src/cluster/storage/sandbox-file/import.ts';
import { running } from '../../../src/cluster/storage/sandboxes/access.ts';
import { stubBrowser } from '../../../src/cluster/storage/testing/browser.ts';
import { type AddonCluster, startHollow } from '../../integration/support/index.ts';

const copiers = {
  async file({ id }: Sandbox) {
    const file = await exportSandbox(id);
    stubBrowser();
    return importSandbox(file, { title: 'Copy' });
  },
  duplicate: ({ id }: Sandbox) => duplicateSandbox(id),
  async backup({ title }: Sandbox) {
    const { file } = await createBackup();
    stubBrowser();
    const { added } = await restoreBackup(await openBackup(file));
    return added.find((each) => each.title === title)!;
  },
};

type CopyKind = keyof typeof copiers;
export const copyKinds = Object.keys(copiers) as CopyKind[];

export class World {
  c!: AddonCluster;
  readonly config: ClusterConfig;
  readonly #seed: number;
  readonly #disks = createMemoryDisks();
  /** A Disk cannot list its logs. */
  readonly #logs = new Set(['wal']);
  #isRunning = true;

  private constructor(config: ClusterConfig, seed: number) {
    this.config = config;
    this.#seed = seed;
  }

  static async start(config: ClusterConfig, seed: number): Promise<World> {
    const world = new World(config, seed);
    world.c = await startHollow(config, { seed, openDisk: (process) => world.#open(process) });
    await world.c.eventually(() => world.c.ok('kubectl create configmap homework'));
    // kubeadm finds etcd's members through their mirror pods.
    const etcdPods = controlPlaneNodes(config).map(({ name }) => `etcd-${name}`);
    await world.c.eventually(() => world.c.ok(`kubectl get pods -n kube-system ${etcdPods.join(' ')}`));
    return world;
  }

  #open(process: string): Disk {
    const disk = this.#disks.open(process);
    const openLog = disk.openLog.bind(disk);
    disk.openLog = (name) => {
      this.#logs.add(name);
      return openLog(name);
    };
    return disk;
  }

  async stop(): Promise<void> {
    this.#isRunning = false;
    await this.c.stop();
  }

  /** The disks that the sandbox would start from if the page were reloaded now. */
  disksNow(): MemoryDisks {
    return this.#disks.copy();
  }

  /** Stores a sandbox with these disks, copies it, and resolves with the disks of the copy. */
  async copy(original: MemoryDisks, kind: CopyKind): Promise<MemoryDisks> {
    stubBrowser();
    const sandbox = await createSandbox({ title: 'Original', config: this.config });
    await this.#transfer(original.open, (process) => openIndexedDbDisk(diskOf(sandbox.id, process)));
    if (this.#isRunning) running.set(sandbox.id, { cluster: this.asPageCluster(), halt() {} });
    const { id } = await copiers[kind](sandbox).finally(() => running.delete(sandbox.id));
    const copy = createMemoryDisks();
    await this.#transfer((process) => openIndexedDbDisk(diskOf(id, process)), copy.open);
    return copy;
  }

  /** The part of the page's cluster that storage uses. */
  asPageCluster(): WorkerCluster {
    const { cluster, run } = this.c;
    const fetchEtcd: WorkerCluster['fetchEtcd'] = async (...request) => {
      const response = await cluster.fetchEtcd(...request);
      return new Response(await response.arrayBuffer(), response);
    };
    const used: Pick<WorkerCluster, 'config' | 'processes' | 'inspect' | 'fetchEtcd'> = {
      config: cluster.config,
      processes: () => cluster.processes(),
      inspect: (name) => cluster.inspect(name),
      fetchEtcd: (...request) => run(fetchEtcd(...request)),
    };
    return { ...used, clock: cluster.clock } as WorkerCluster;
  }

  /** Boots a cluster from these disks, which stay unchanged. */
  boot(disks: MemoryDisks): Promise<AddonCluster> {
    const resume = { pki: this.c.cluster['plan'].pki, now: this.c.now() };
    return startHollow(this.config, { seed: this.#seed, openDisk: disks.copy().open, resume });
  }

  /** A checksum of every blob and log record, by its place. */
  async checksums(disks: MemoryDisks): Promise<Record<string, number>> {
    const sums: Record<string, number> = {};
    for (const { name } of processes(this.config)) {
      const disk = disks.open(name);
      for (const blob of await disk.list()) sums[`${name} ${blob}`] = checksum((await disk.get(blob))!);
      for (const log of this.#logs) {
        const records = await (await disk.openLog(log)).read();
        for (const [at, { data }] of records.entries()) sums[`${name} ${log} ${at}`] = checksum(data);
      }
    }
    return sums;
  }

  async #transfer(openSource: (process: string) => Disk, openTarget: (process: string) => Disk): Promise<void> {
    for (const { name } of processes(this.config)) {
      const [source, target] = [openSource(name), openTarget(name)];
      for (const blob of await source.list()) await target.put(blob, (await source.get(blob))!);
      for (const logName of this.#logs) {
        const records = await (await source.openLog(logName)).read();
        const log = await target.openLog(logName);
        await Promise.all(records.map(({ data }) => log.append(data)));
      }
    }
  }
}
