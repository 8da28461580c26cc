// Runs the page's cluster, or follows it if another tab already runs it. Loads the node image when it becomes
// available, pauses the clock while all tabs are hidden, and stores the clock offset.
//
// Invariant: exactly one tab runs the cluster; another takes over without a reload when it closes or hands over.

import { randomInt, randomUuid } from '../../base/env/random.ts';
import { ScaledClock, wallNow } from '../../base/env/scaled-clock.ts';
import type { DetailedEstimate } from '../../base/env/storage-estimate.ts';
import { systemRandom } from '../../base/env/system-random.ts';
import { keepOpfsAlive } from '../../base/env/worker/opfs-keep-alive.ts';
import type { EgressPolicy } from '../../base/lib/http/restricted-egress.ts';
import type { Cluster } from '../cluster.ts';
import { allNodes, type ClusterConfig, withDockerHosts } from '../config/config.ts';
import { type ClusterPki, makePki } from '../config/pki.ts';
import { dockerClusterOf, replaySlot } from '../sandbox/kinds.ts';
import {
  configKey,
  dockerHostsKey,
  type StoredSeed,
  seedKey,
  storedConfig,
  storedExternalEtcd,
  storedSeed,
} from '../sandbox/stored-config.ts';
import { records } from '../storage/learner/records.ts';
import { volumeSetKey, volumesOf } from '../storage/names.ts';
import { PageStorage } from '../storage/page-storage.ts';
import { running } from '../storage/sandboxes/access.ts';
import { currentSandbox, findSandbox, keepSandbox } from '../storage/sandboxes/list.ts';
import { maintainStorage } from '../storage/sandboxes/maintenance.ts';
import { readSetting, writeSetting } from '../storage/sandboxes/settings.ts';
import { mayUseLocalServer, needsHostApproval } from '../storage/sandboxes/trust.ts';
import { usesPageCache } from '../storage/site/page-cache.ts';
import { requestPersistence } from '../storage/site/persistent-storage.ts';
import { findNodeImage, prefetchNodeImage } from './node-image.ts';
import { nodePoolOf } from './node-pool.ts';
import type { OfflineOptions } from './offline.ts';
import { type ClusterLock, lockCluster } from './page-lock.ts';
import { localServer } from './server-access.ts';
import { shareCluster } from './share-cluster.ts';
import { collectTraceGarbage } from './trace-garbage.ts';
import { startWorkerCluster, type WorkerCluster } from './worker-cluster.ts';

export { acceptInvitations } from './server-access.ts';

export interface PageClusterOptions extends Pick<OfflineOptions, 'saveLessons'> {
  config?: ClusterConfig;
  /** A phone: no emulated machines. */
  small: boolean;
  /** The base URL of node/ and images/. */
  base: string;
  /** Called when this tab switches between following and running the cluster. */
  replace: (cluster: Cluster) => void;
}

/** Polling interval for a node image that is still being built, in real ms. */
const imagePollInterval = 4000;
const implausibleFileBytes = 100e6;

/** Starts, follows or views the cluster. Rejects with advice if the browser lacks a required feature. */
export async function startPageCluster(options: PageClusterOptions): Promise<Cluster> {
  if (!isSecureContext) throw new Error(insecure(location));
  const dockerCluster = dockerClusterOf(currentSandbox);
  if (dockerCluster) return (await import('./docker-viewer.ts')).viewDockerCluster(dockerCluster);
  const config = configNow(options);
  const lock = await lockCluster(config.name);
  return 'now' in lock ? run(options, lock.now) : follow(config, options, lock.later);
}

/** The currently stored configuration, which the leader tab may change. */
function configNow({ config }: PageClusterOptions): ClusterConfig {
  const base = config ?? storedConfig(readSetting);
  const withNodes = withDockerHosts(base, JSON.parse(readSetting(dockerHostsKey) ?? '[]'));
  return { ...withNodes, ...storedExternalEtcd(readSetting), ...(!config && { name: currentSandbox.id }) };
}

/** Explains why plain HTTP from another machine does not work, and the alternatives. */
function insecure({ port, hostname }: Location): string {
  const at = port || '80';
  return (
    `This page was loaded over plain HTTP from ${hostname}, and browsers disable Web Crypto and Web Locks on such pages. Serve it over HTTPS, as drydock --host=0.0.0.0 does, ` +
    `or forward the port to this machine (ssh -L ${at}:localhost:${at} ${hostname}) and open http://localhost:${at}.`
  );
}

async function follow(
  config: ClusterConfig,
  options: PageClusterOptions,
  later: Promise<ClusterLock>,
): Promise<Cluster> {
  const { FollowerCluster } = await import('./follower-cluster.ts').catch((error) => {
    void later.then((lock) => lock.release());
    throw error;
  });
  const cluster = new FollowerCluster(config, new ScaledClock());
  const ending = new AbortController();
  const { signal } = ending;
  const watch = () => cluster.setWatching(!document.hidden);
  document.addEventListener('visibilitychange', watch, { signal });
  addEventListener('pagehide', () => void cluster.stop(), { signal });
  watch();
  void later.then(async (lock) => {
    ending.abort();
    await cluster.stop();
    options.replace(await run(options, lock));
  });
  return cluster;
}

async function run(options: PageClusterOptions, lock: ClusterLock): Promise<Cluster> {
  let egress: EgressPolicy | undefined;
  let bridgeModule: typeof import('./page-bridge.ts') | undefined;
  try {
    // The tab that held the lock may have changed the settings, or deleted the sandbox.
    const refreshed = records.refresh(['sandboxes', 'sandboxSettings']);
    const loaded = mayUseLocalServer(currentSandbox) ? import('./page-bridge.ts') : undefined;
    [bridgeModule] = await Promise.all([loaded, refreshed]);
    if (!findSandbox(currentSandbox.id)) throw new Error('This sandbox was deleted. Reload the page.');
    if (needsHostApproval(currentSandbox)) egress = (await import('./host-approvals.ts')).hostApprovals;
  } catch (error) {
    lock.release();
    throw error;
  }
  const config = configNow(options);
  const wantsLinux = !options.small;
  const [image] = await Promise.all([wantsLinux && findNodeImage(options.base), repairUsage().catch(() => {})]);
  const clockKey = `drydock/clock/${config.name}`;
  const clockOffset = Math.max(0, Number(readSetting(clockKey) ?? 0) || 0);
  const seed = unusedSeed();
  const isFirstStart = seed !== undefined;
  // A replay of `whatif` notices other edits itself.
  const keepIfReplay = () => {
    if (currentSandbox.slot === replaySlot) keepSandbox(currentSandbox.id);
  };
  const cluster = startWorkerCluster(config, {
    // Without assets, a cluster has hollow nodes and no default add-ons.
    ...(image ? { assets: options.base } : {}),
    egress,
    isolated: !mayUseLocalServer(currentSandbox),
    volumes: volumesOf(config.name, readSetting(volumeSetKey)),
    // A lagging clock catches up on reload, like that of a machine that was powered off.
    clockOffset,
    ...(wantsLinux || config.kubeadm ? { pki: certificates(config, wallNow() + clockOffset) } : {}),
    rememberClockOffset: (offset) => writeSetting(clockKey, String(Math.round(offset))),
    electionId: (process, restarted) => {
      const key = `drydock/election/${config.name}/${process}`;
      const id = (restarted ? null : readSetting(key)) ?? randomUuid(systemRandom);
      writeSetting(key, id);
      return id;
    },
    localServer,
    seed,
    onWrite: requestPersistence,
    onEtcdWrite: keepIfReplay,
    // An existing cluster is usable before its nodes are, and restoring them would take half of two cores.
    controlPlaneFirst: Boolean(image) && !isFirstStart && !config.kubeadm && navigator.hardwareConcurrency <= 2,
  });
  const hasLinuxNodes = allNodes(config).some(({ runtime = 'linux' }) => runtime === 'linux');
  const isCached = Boolean(navigator.serviceWorker?.controller);
  if (image && isFirstStart && hasLinuxNodes && !isCached) void prefetchNodeImage(options.base, image);
  const storage = new PageStorage(cluster);
  cluster.storage = storage;
  cluster.nodePool = nodePoolOf(cluster, (changed) => {
    keepIfReplay();
    writeSetting(configKey, JSON.stringify(changed));
  });

  const ending = new AbortController();
  const { signal } = ending;
  let watchers = 0;
  let hasExternalClients = false;
  const isInUse = () => watchers > 0 || hasExternalClients;
  const updateVisibility = () => cluster.clock.setHidden(document.hidden && !isInUse());
  const storeDockerHosts = () => {
    const engines = cluster.config.nodes.flatMap(({ engine }) => (engine ? [engine] : []));
    writeSetting(dockerHostsKey, JSON.stringify(engines));
  };
  const bridge =
    bridgeModule &&
    new bridgeModule.PageBridge(cluster, new ScaledClock(), {
      frontKey: cluster.plan.frontKey,
      used(inUse) {
        hasExternalClients = inUse;
        updateVisibility();
      },
      retry: (process) => cluster.table.retry(process),
      addNode(node) {
        cluster.addNode(node);
        storeDockerHosts();
      },
      removeNode() {
        cluster.removeNode();
        storeDockerHosts();
      },
    });
  if (bridge) cluster.bridge = bridge;
  const halt = () => {
    ending.abort();
    bridge?.end();
    endSharing();
    cluster.halt();
    running.delete(config.name);
  };
  running.set(config.name, { cluster, halt, disconnectDatabases: () => cluster.host.disconnectDatabases() });
  const handOver = async () => {
    await cluster.host.disconnectDatabases();
    // It was asked twice, or halted meanwhile.
    if (signal.aborted) return;
    halt();
    lock.release();
    void startPageCluster(options).then(options.replace);
  };
  const endSharing = shareCluster(cluster, {
    watched: (tabs) => {
      watchers = tabs;
      updateVisibility();
    },
    handOver: () => void storage.settled.then(() => new ScaledClock().after(0, handOver)),
  });
  // Workers in the back/forward cache would keep their disks. Such a page reloads if it is shown again.
  addEventListener('pagehide', (event) => (usesPageCache(event) ? halt() : endSharing()), { signal });
  // Also after the sandbox has been deleted, so that the next page can erase it.
  addEventListener('pagehide', (event) => usesPageCache(event) && lock.release());
  document.addEventListener('visibilitychange', updateVisibility, { signal });
  updateVisibility();
  void maintainStorage();
  keepOpfsAlive(signal);
  collectTraceGarbage(cluster.trace);
  let nodeImage: Promise<void> | undefined;
  if (image) nodeImage = Promise.resolve();
  else if (wantsLinux) nodeImage = adoptImageWhenBuilt(cluster, options.base);
  if (import.meta.env.PROD)
    void import('./offline.ts').then(({ registerServiceWorker }) =>
      registerServiceWorker(cluster, { ...options, nodeImage }),
    );
  return cluster;
}

/** Resets Chromium's count of the site's files if it is more than journals and scratch files usually take. */
async function repairUsage(): Promise<void> {
  const { usageDetails }: DetailedEstimate = await navigator.storage.estimate();
  if ((usageDetails?.fileSystem ?? 0) < implausibleFileBytes) return;
  await (await import('../../base/env/worker/opfs-repair.ts')).repairOpfsUsage();
}

/** Marks the sandbox's seed as used. Returns it only at the sandbox's first start. */
function unusedSeed(): number | undefined {
  const stored: StoredSeed = storedSeed(readSetting) ?? { seed: randomInt(systemRandom, 2 ** 32) };
  writeSetting(seedKey, JSON.stringify({ ...stored, used: true }));
  return stored.used ? undefined : stored.seed;
}

async function adoptImageWhenBuilt(cluster: WorkerCluster, base: string): Promise<void> {
  while (!(await findNodeImage(base))) {
    await new Promise<void>((resolve) => cluster.clock.clock.after(imagePollInterval, resolve));
  }
  cluster.adoptAssets(base);
}

/** Reuses the last visit's certificates, so that earlier signatures stay valid. */
async function certificates(config: ClusterConfig, now: number): Promise<ClusterPki> {
  const key = `drydock/pki/${config.name}/${config.networking.serviceSubnet}`;
  const stored: ClusterPki | null = JSON.parse(readSetting(key) ?? 'null');
  if (stored && (stored.kubeadm || !config.kubeadm)) return stored;
  // A kubeadm-style cluster needs more keys than it may have inherited.
  const generated = { ...(await makePki(config, now)), ...stored };
  writeSetting(key, JSON.stringify(generated));
  return generated;
}
