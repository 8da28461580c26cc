// The page's cluster: an assembly of Web Workers, with what only the page has.

import { randomHex } from '../../base/env/random.ts';
import { systemRandom } from '../../base/env/system-random.ts';
import { damagedPrefix, deleteIndexedDbDisks } from '../../base/env/worker/indexeddb-disk.ts';
import { type AssembledCluster, assembleCluster } from '../assembly/assemble.ts';
import { canServe } from '../availability.ts';
import type { Cluster } from '../cluster.ts';
import type { ClusterConfig } from '../config/config.ts';
import { adminUser, apiServerUrl, tokenOf } from '../config/plan.ts';
import { diskOf } from '../storage/names.ts';
import { WorkerPrograms } from '../user-code/user-programs.ts';
import { sitePrefix } from './site.ts';
import { type SpawnWorker, spawn, spawnEtcdProxy, spawnProgram } from './spawn-worker.ts';
import type { WorkerClusterOptions } from './worker-cluster-options.ts';
import { WorkerHost } from './worker-host.ts';

export interface WorkerCluster extends AssembledCluster<SpawnWorker, WorkerHost> {
  storage?: Cluster['storage'];
  bridge?: Cluster['bridge'];
  nodePool?: Cluster['nodePool'];
  /** Restarts as Linux nodes those that started hollow because the image was missing. */
  adoptAssets(assets: string): void;
}

const gracefulStopTimeoutMs = 2000;

/** Starts every process of a cluster at once. */
export function startWorkerCluster(config: ClusterConfig, options: WorkerClusterOptions = {}): WorkerCluster {
  const { assets, isolated, seed, pki, onWrite, onEtcdWrite } = options;
  const { etcd, node, ...components } = spawn;
  const assembled = assembleCluster<SpawnWorker, WorkerHost>({
    config,
    host: (context) => new WorkerHost(config.name, options, context),
    store: { member: config.etcd ? spawnEtcdProxy : etcd },
    components,
    nodes: node,
    seed,
    pki,
    plan: { frontKey: randomHex(systemRandom, 32), ...(assets && { assets }), isolated, sitePrefix },
  });
  const { host, clock, plan, table } = assembled;
  const programs = new WorkerPrograms({
    clock: host.timers,
    spawn: spawnProgram,
    attach: (name) => ({ control: host.attach(name), workerInit: host.workerInit(name) }),
    detach: (name) => host.detach(name),
    fetch: host.outside.fetch,
    server: apiServerUrl,
    token: tokenOf(plan, adminUser),
  });

  const cluster: WorkerCluster = {
    ...assembled,
    get config() {
      return plan.config;
    },
    programs,
    fetch(path, init) {
      const isRead = ['GET', 'HEAD'].includes(init?.method ?? 'GET');
      const isDryRun = /[?&]dryRun=All/.test(path);
      if (!isRead && !isDryRun) onWrite?.();
      return assembled.fetch(path, init);
    },
    fetchEtcd(member, path, init) {
      if (/^\/v3\/kv\/(put|deleterange|txn)/.test(path)) onEtcdWrite?.();
      return assembled.fetchEtcd(member, path, init);
    },
    adoptAssets(found) {
      plan.assets = found;
      for (const { name, role, state, runtime } of table.processes()) {
        // Controller managers restart too, because they install the add-ons that need Linux nodes, such as DNS.
        const installsAddons = !config.kubeadm && role === 'kube-controller-manager' && state !== 'killed';
        const isHollow = role === 'node' && (runtime === 'hollow' || state === 'starting');
        if (installsAddons || isHollow) table.replace(name);
      }
    },
    async planRecovery() {
      const { planPageRecovery } = await import('../storage/etcd/recover-etcd.ts');
      return planPageRecovery(cluster, (name) => host.workerInit(name).disk);
    },
    halt() {
      programs.close();
      assembled.halt();
    },
    async stop() {
      // Graceful shutdown waits for responses on the cluster's clock.
      clock.setPaused(false);
      clock.setHidden(false);
      const running = table.processes().filter(({ state }) => state === 'running');
      const stopped = Promise.allSettled(running.map(({ name }) => table.run(name)?.stop()));
      await Promise.race([stopped, new Promise<void>((resolve) => clock.clock.after(gracefulStopTimeoutMs, resolve))]);
      await host.disconnectDatabases();
      cluster.halt();
    },
    async destroy() {
      await cluster.stop();
      const all = diskOf(config.name);
      // Other volumes belong to a set-aside sandbox that awaits migration.
      await deleteIndexedDbDisks(all, [`${all}disks`]);
      await deleteIndexedDbDisks(host.volumes);
      await deleteIndexedDbDisks(damagedPrefix + all);
    },
  };
  host.offerFileServer(plan);
  cluster.boot();
  // Clients wait for an API server's first start only while it can succeed.
  cluster.onProcesses((all) => {
    const isStarting = all.some(({ role, state }) => role === 'kube-apiserver' && state === 'starting');
    if (!isStarting || !canServe(cluster)) host.stopWaitingForApiServer();
  });
  return cluster;
}
