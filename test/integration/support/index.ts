// A cluster for add-on tests, with one interface for hollow nodes in virtual time and Linux nodes in real time.
// ADDON_NODES overrides a suite's choice.

import type { Addon } from '../../../src/addons/addon.ts';
import { sleep } from '../../../src/base/env/clock.ts';
import type { FetchFile } from '../../../src/base/env/download.ts';
import { createMemoryDisks } from '../../../src/base/env/simulated/memory-disk.ts';
import { openChannelConnection } from '../../../src/base/lib/http/channel-connection.ts';
import { exchangeHttp } from '../../../src/base/lib/http/fetch-client.ts';
import { poll } from '../../../src/base/lib/testing/poll.ts';
import { allNodes, type ClusterConfig, defaultClusterConfig, workerNodes } from '../../../src/cluster/config/config.ts';
import type { ClusterPki } from '../../../src/cluster/config/pki.ts';
import { type InProcessCluster, startSimulatedCluster } from '../../../src/cluster/in-process/in-process-cluster.ts';
import type { OpenDisk } from '../../../src/cluster/in-process/thread-host.ts';
import { connectNode } from '../../../src/cluster/node-client.ts';
import { hollowMachine, nodeProcess } from '../../../src/cluster/processes/node.ts';
import type { Node } from '../../../src/kubernetes/api/generated/types.ts';
import { isReady } from '../../../src/kubernetes/api/helpers/readiness.ts';
import { fetchPublic } from '../../../src/nodes/machine/testing/image.ts';
import { openTerminal } from './terminal.ts';
import { realTime, type Time, virtualTime } from './time.ts';

interface Options {
  addons: readonly string[];
  /** Outside a kubeadm-style cluster. Default 1. */
  etcdMembers?: number;
  /** Default: hollow. */
  nodes?: 'hollow' | 'linux';
  /** Default: 2. */
  workers?: number;
  seed?: number;
  /** A URL that serves `public/`, for Linux nodes that pull from registries, or a function that replaces its files. */
  assets?: string | FetchFile;
  /**
   * The configuration of a link. Its nodes and control plane are ignored, unless it is kubeadm-style. Racks keep their
   * nodes.
   */
  config?: ClusterConfig;
  /** The test's own hosted programs, for hollow nodes only. */
  programs?: Addon['programs'];
}

interface RequestOptions {
  method?: string;
  path?: string;
  headers?: Record<string, string>;
  body?: string;
  /** The node that sends it. Default: the first one that is running. */
  node?: string;
}

export type AddonCluster = ReturnType<typeof harness>;

/** Resolves when the nodes and add-ons are ready. Without a pod network, the nodes have only registered. Bare machines have only booted. */
export async function startAddonCluster(options: Options): Promise<AddonCluster> {
  const { addons, workers = 2 } = options;
  const config: ClusterConfig = options.config?.kubeadm
    ? options.config
    : {
        ...defaultClusterConfig,
        ...options.config,
        nodes: options.config?.racks
          ? options.config.nodes
          : [{ role: 'control-plane' }, ...Array.from({ length: workers }, () => ({ role: 'worker' as const }))],
        controlPlane: { etcd: options.etcdMembers ?? 1, apiServers: 1, controllerManagers: 1, schedulers: 1 },
      };
  const linux = !options.programs && (process.env.ADDON_NODES ?? options.nodes) === 'linux';
  const started = linux ? await startLinux(config, options) : await startHollow(config, options);
  try {
    await started.eventually(async () => {
      if (config.kubeadm?.bare)
        return allNodes(config).every(({ name }) => !connectNode(started.cluster, name).unreachable());
      await started.get('/api/v1/namespaces/default/serviceaccounts/default');
      const { items } = await started.get<{ items: Node[] }>('/api/v1/nodes');
      const hasNetwork = !config.networking.disableDefaultCNI || config.addons?.length;
      return (hasNetwork ? items.filter(isSchedulable) : items).length === allNodes(config).length;
    }, 300_000);
    for (const addon of addons) await started.ok(`addons enable ${addon}`);
    return started;
  } catch (error) {
    await started.stop();
    throw error;
  }
}

const isSchedulable = (node: Node) =>
  isReady(node) && !node.spec?.taints?.some(({ key }) => !key.startsWith('node-role.'));

async function startLinux(config: ClusterConfig, { assets }: Options) {
  const { startLinuxCluster } = await import('../../../src/cli/course/linux-cluster.ts');
  return harness(await startLinuxCluster(config, assets ?? fetchPublic), config, 'linux', realTime);
}

interface HollowOptions extends Pick<Options, 'seed' | 'programs'> {
  /** Default: empty disks. */
  openDisk?: OpenDisk;
  /** The certificates and the cluster time with which to continue on disks that are not empty. */
  resume?: { pki: ClusterPki | undefined; now: number };
}

/** Boots hollow nodes in virtual time, and waits for nothing. */
export async function startHollow(config: ClusterConfig, options: HollowOptions) {
  const { seed = 1, programs, openDisk = createMemoryDisks().open, resume } = options;
  const nodes = nodeProcess(async (env, plan, node) => hollowMachine(env, plan, node, programs));
  const cluster = startSimulatedCluster(
    { seed, openDisk },
    { config, nodes, state: { time: resume?.now }, plan: resume?.pki ? { pki: resume.pki } : {} },
  );
  return harness(cluster, config, 'hollow', await virtualTime(cluster.simulation));
}

function harness(cluster: InProcessCluster, config: ClusterConfig, nodes: 'hollow' | 'linux', { clock, run }: Time) {
  const terminal = openTerminal(cluster, clock);
  const sh = (line: string, stdin?: string, signal?: AbortSignal) => run(terminal.run(line, stdin, signal), true);

  async function ok(line: string, stdin?: string): Promise<string> {
    const { code, stdout, stderr } = await sh(line, stdin);
    if (code !== 0) throw new Error(`${line} exited with ${code}:\n${stderr}${stdout}`);
    return stdout;
  }

  async function fetchText(path: string): Promise<string> {
    const response = await cluster.fetch(path);
    const text = await response.text();
    if (!response.ok) throw new Error(`GET ${path}: ${response.status} ${text}`);
    return text;
  }

  const runningNode = () => cluster.processes().find(({ role, state }) => role === 'node' && state === 'running')?.name;
  const dial = (ip: string, port: number, node = runningNode()) =>
    openChannelConnection((init) =>
      cluster.host.outside.fetch(`http://${node}:10250/dial?host=${ip}&port=${port}`, init),
    );

  async function request(ip: string, port: number, options: RequestOptions) {
    const { method = 'GET', path = '/', body, node } = options;
    const headers = new Headers(options.headers);
    if (!headers.has('host')) headers.set('host', port === 80 ? ip : `${ip}:${port}`);
    const message = { method, path, headers, body: new TextEncoder().encode(body) };
    const response = await exchangeHttp(await dial(ip, port, node), message);
    return { status: response.status, headers: Object.fromEntries(response.headers), body: await response.text() };
  }

  return {
    cluster,
    nodes,
    workers: workerNodes(config),
    files: terminal.files,
    io: terminal.io,
    /** Runs a line in the terminal's shell. `signal` is Ctrl-C. */
    sh,
    complete: (line: string) => run(terminal.complete(line), true),
    /** Like `sh`, but returns the output and throws on failure. */
    ok,
    apply(manifests: string | object): Promise<string> {
      const documents = [manifests].flat().map((each) => (typeof each === 'string' ? each : JSON.stringify(each)));
      return ok('kubectl apply -f -', documents.map((each) => `---\n${each}\n`).join(''));
    },
    /** Takes an API path, or the arguments of `kubectl get`. */
    get: async <T>(what: string): Promise<T> =>
      JSON.parse(await (what.startsWith('/') ? run(fetchText(what)) : ok(`kubectl get ${what} -o json`))),
    /** Retries while `check` throws or returns false. */
    eventually: <T>(check: () => T | Promise<T>, timeout = 120_000) =>
      run(poll(check, { clock, timeout, interval: 250 })),
    sleep: (milliseconds: number) => run(sleep(clock, milliseconds)),
    now: () => cluster.clock.now(),
    /** Sends one request from a node, on a new connection. */
    request: (ip: string, port: number, options: RequestOptions = {}) => run(request(ip, port, options)),
    /** A failure to connect shows on the first read. Wrap reads in `run`. */
    dial: (ip: string, port: number, node?: string) => run(dial(ip, port, node)),
    /** Lets time pass until the promise settles. */
    run: <T>(work: Promise<T>) => run(work, true),
    stop: () => cluster.stop(),
  };
}
