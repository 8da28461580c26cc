// The cluster of `drydock serve`, of `drydock up` and of the library in real time: an in-process cluster with files, an
// HTTPS gateway and Docker nodes.
//
// Invariants: a kubeconfig stays valid across runs on the same data directory; a data directory is used by one cluster
// at a time.

import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { openFileDisk } from '../../../base/env/node/file-disk.ts';
import { nullDisk } from '../../../base/env/null-disk.ts';
import { ScaledClock, wallNow } from '../../../base/env/scaled-clock.ts';
import { messageOf, withErrorContext } from '../../../base/lib/errors.ts';
import { assembleCluster } from '../../../cluster/assembly/assemble.ts';
import { adminUser } from '../../../cluster/config/plan.ts';
import type { InProcessCluster } from '../../../cluster/in-process/in-process-cluster.ts';
import { MemoryStore } from '../../../cluster/in-process/memory-store.ts';
import { nodeHost } from '../../../cluster/in-process/node-host.ts';
import { controllerManagerProcess } from '../../../cluster/processes/kube-controller-manager.ts';
import { schedulerProcess } from '../../../cluster/processes/kube-scheduler.ts';
import { hollowMachine, nodeProcess } from '../../../cluster/processes/node.ts';
import type { StartProcess } from '../../../cluster/processes/process.ts';
import type { Authority } from '../../../kubernetes/controllers/certificates/authority.ts';
import { nodeAddresses } from '../docker/node-addresses.ts';
import { type Lock, lockDirectory } from '../files/directory-lock.ts';
import { servingNames } from '../gateway/serving-names.ts';
import { addonPlacement } from './addon-placement.ts';
import { clusterIdOf, pkiFileIn } from './cluster-id.ts';
import type { ReservedEngines } from './docker-engines.ts';
import { checkMemberCount, RaftStore } from './etcd.ts';
import { kubeconfig } from './kubeconfig.ts';
import type { ServeOptions } from './options.ts';
import { generatePki, openPkiFile, type Pki } from './pki-file.ts';
import { headlessConfig, headlessPlan } from './plan.ts';
import { issueServingCertificate, servedApiServer } from './served-apiserver.ts';
import { tuningFor } from './tuning.ts';

export interface Headless extends Omit<InProcessCluster, 'addNode' | 'removeNode'> {
  url: string;
  port: number;
  kubeconfig: string;
  adminToken: string;
  caBundle: string;
  authority: Authority;
  /** Drops all open connections. New ones are still accepted. */
  disconnect(): void;
  /** Sends a request to the API server, bypassing the socket. */
  handle(request: Request): Promise<Response>;
}

/**
 * Resolves when every process is running. If one fails to start, stops the others and rejects. `print` receives what
 * is about to be done on Docker engines.
 */
export async function startHeadless(
  options: ServeOptions,
  print: (line: string) => void = () => {},
): Promise<Headless> {
  const { dataDir, docker, hollowNodes, recover, schedulerConfigFile, viewed } = options;
  const configuration =
    schedulerConfigFile === undefined
      ? undefined
      : (await import('./config-files.ts')).readSchedulerFile(schedulerConfigFile);
  const config = headlessConfig(options);
  const { leaderElect: mayElect, manager, etcd } = tuningFor(options);
  const { leaderElect = mayElect, enabledControllers } = options;
  const durable = dataDir !== undefined;
  const members = config.controlPlane.etcd;
  const raft = members > 1 || (members > 0 && durable) ? new RaftStore({ durable, member: etcd, recover }) : undefined;
  // Sockets time out in real time, even while the cluster is paused.
  const clock = new ScaledClock();
  // Each is set before the first process that needs it starts.
  let pki: Pki;
  let site: NodeSite;
  const api = servedApiServer(options, () => pki, clock);
  const elected = (start: StartProcess) => (viewed ? keepingLease(start, viewed.clusterId) : start);
  const cluster = assembleCluster({
    config,
    host: nodeHost({ openDisk: disksIn(dataDir), tracing: options.trace ?? false, clock: viewed?.clock }),
    store: raft ?? (members > 0 ? new MemoryStore({ quotaBytes: etcd.quotaBytes }) : {}),
    components: {
      'kube-apiserver': api.process,
      'kube-controller-manager': elected((...args) =>
        controllerManagerProcess({
          leaderElect,
          ...manager,
          ...(enabledControllers && { controllers: enabledControllers }),
          rootCa: pki.authority.certificate,
          certificateSigner: pki.authority.signer,
        })(...args),
      ),
      'kube-scheduler': elected(
        schedulerProcess({
          leaderElect,
          configuration,
          placement: docker && hollowNodes > 0 ? addonPlacement : undefined,
        }),
      ),
    },
    nodes: headlessNode(options, () => site),
    seed: options.seed,
    plan: headlessPlan(options, config),
  });

  const reserveEngines = async (id: string) =>
    docker && (await import('./docker-engines.ts')).reserveEngines({ docker, config, cluster: id, clock });
  let engines: ReservedEngines | undefined;
  let lock: Lock | undefined;
  let closeGateway = async () => {};
  const stop = async () => {
    await closeGateway();
    await cluster.shutDown();
    try {
      if (dataDir === undefined) await engines?.removeCluster();
    } finally {
      clock.close();
      await engines?.release();
      await lock?.release();
    }
  };
  try {
    // A new cluster owns nothing on the engines, so they can be checked before its data directory is created.
    const isNew = dataDir === undefined || !existsSync(pkiFileIn(dataDir));
    if (viewed || isNew) engines = await reserveEngines(viewed?.clusterId ?? '');
    if (durable) {
      mkdirSync(dataDir, { recursive: true, mode: 0o700 });
      lock = await lockDirectory(dataDir);
      if (raft) checkMemberCount(dataDir, members);
    }
    const wasUsedBefore = durable && existsSync(join(dataDir, 'etcd-1'));
    // etcd is opened first, so that a user who is told to pass --recover for pki.json has already seen what that flag
    // would do to the objects.
    await (raft ? raft.start(cluster, disksIn(dataDir)) : cluster.launch('etcd'));
    pki = await (durable
      ? openPkiFile(pkiFileIn(dataDir), wallNow(), { recover, expected: wasUsedBefore })
      : generatePki(wallNow()));
    const { authority, adminToken } = pki;
    const caBundle = authority.certificate;
    const id = viewed?.clusterId ?? (durable ? clusterIdOf(caBundle) : '');
    engines ??= await reserveEngines(id);
    const tls = await issueServingCertificate(pki, options.bindAddress);
    // With it, the page's terminal can use client certificates, and cluster-info is published.
    if (viewed) cluster.plan.pki = { authority: { certificate: caBundle, key: authority.key }, apiServer: tls };
    await cluster.launch('kube-apiserver');
    const { port, handle, disconnect, close } = await api.listen(cluster, tls);
    closeGateway = close;
    const { host } = servingNames(options.bindAddress);
    const url = `https://${host}:${port}`;
    const admin = await authority.issueClient(adminUser, ['system:masters']);
    const text = kubeconfig({ server: url, caBundle, user: adminUser, ...admin, token: adminToken });
    const { kubeconfigOut } = options;
    if (kubeconfigOut) withErrorContext(kubeconfigOut, () => writeFileSync(kubeconfigOut, text, { mode: 0o600 }));

    site = { cluster: id, gateway: { host: host.replace(/[[\]]/g, ''), port }, authority, engines };
    if (engines) {
      for (const line of (await import('./docker-plan.ts')).summaryOf(engines.engines, options)) print(line);
      await engines.removeLeftovers();
      await deleteFormerNodes(cluster, engines);
    }
    for (const { name } of cluster.processes()) await cluster.table.start(name);
    const served = { ...pki, url, port, kubeconfig: text, caBundle, handle, disconnect };
    return { ...cluster, ...served, stop, destroy: stop };
  } catch (error) {
    await stop().catch((failure) => print(messageOf(failure)));
    throw error;
  }
}

/** A process first starts with the identity that it had in the last run, so that it need not wait for its own Lease. */
function keepingLease(start: StartProcess, electionId: string): StartProcess {
  const started = new Set<string>();
  return (env, plan, ...rest) => {
    const isRestart = started.has(env.name);
    started.add(env.name);
    return start(env, isRestart ? plan : { ...plan, electionId }, ...rest);
  };
}

const disksIn = (dataDir: string | undefined) => (name: string) =>
  dataDir === undefined ? nullDisk() : openFileDisk(join(dataDir, name));

/** Deletes the Node objects of Docker nodes that the cluster no longer has, so that their pods are replaced at once. */
async function deleteFormerNodes(cluster: InProcessCluster, { engines }: ReservedEngines): Promise<void> {
  const current = new Set(cluster.processes().map(({ name }) => name));
  for (const name of engines.flatMap(({ leftovers }) => leftovers))
    if (!current.has(name)) await (await cluster.fetch(`/api/v1/nodes/${name}`, { method: 'DELETE' })).text();
}

/** What Docker nodes need to know of their cluster. */
interface NodeSite {
  /** Its ID. */
  cluster: string;
  gateway: { host: string; port: number };
  authority: Authority;
  engines: ReservedEngines | undefined;
}

function headlessNode(options: ServeOptions, siteOf: () => NodeSite) {
  const { docker } = options;
  const { kubelet } = tuningFor(options);
  return nodeProcess(async (env, plan, node, _, host) => {
    const { cluster, gateway, authority, engines } = siteOf();
    // Hollow nodes need no packet rules, and there may be thousands: a kube-proxy on each would only add load.
    if (!docker || !engines || node.runtime !== 'docker')
      return { ...hollowMachine(env, plan, node), kubelet, proxy: false };
    const socketPath = node.engine || docker.sockets[0]!;
    return (await import('../docker/docker-node.ts')).openLocalDockerMachine(env, plan, node, host, {
      socketPath,
      podCidr: docker.nodes ? undefined : nodeAddresses(docker.sockets.indexOf(socketPath)).podCidr,
      settings: docker.settings,
      log: engines.log(node.name),
      gateway,
      authority,
      cluster,
    });
  });
}
