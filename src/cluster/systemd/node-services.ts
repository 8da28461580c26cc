// Starts a node's kubelet and runtime. Until the first login, their files cannot differ from the defaults, so both
// start directly: the files are not written, and the service manager (manager.ts) is not loaded.

import type { Env, Running } from '../../base/env/env.ts';
import { loadModule } from '../../base/env/load-module.ts';
import type { Closable, Handler, Network } from '../../base/env/network.ts';
import type { NodeFiles } from '../../kubernetes/cri/node-files.ts';
import { serveNode } from '../../kubernetes/cri/wire/server.ts';
import { type KubeletOptions, kubeletVersion, type Log } from '../../kubernetes/kubelet/config.ts';
import { startKubelet } from '../../kubernetes/kubelet/index.ts';
import { stoppedKubeletHandler } from '../../kubernetes/kubelet/server/server.ts';
import { advertiseAddress } from '../config/pki.ts';
import type { ClusterPlan } from '../config/plan.ts';
import { Journal } from './journal.ts';
import type { ServiceManager } from './manager.ts';
import { RuntimeSocket } from './runtime-socket.ts';

export interface ServiceHost {
  env: Env;
  plan: ClusterPlan;
  options: KubeletOptions;
  files: NodeFiles;
  journal: Journal;
  socket: RuntimeSocket;
  /** Exists once the default files have been written. */
  markerFile: string;
  nextPid(): number;
  startRuntime(pid: number): MainProcess;
  startKubelet(pid: number, overrides?: Partial<KubeletOptions>): Promise<MainProcess>;
}

export interface MainProcess extends Running {
  pid: number;
  startedAt: number;
}

interface NodeServices extends Running {
  /** The request handlers for the node's console. */
  routes: Record<string, Handler>;
  /** Call before a user sees the node's files. */
  prepareFiles(): Promise<void>;
}

const markerFile = '/var/lib/systemd/provisioned';
/** The units run outside the guest, so their PIDs are above its pid_max. */
const firstPid = 40_000;
/** With more nodes than this, each keeps only a short journal. */
const largeCluster = 100;
const largeClusterJournalCapacity = 10;
const kubeletPort = 10250;
const proxyHealthPort = 10256;

export async function startNodeServices(env: Env, plan: ClusterPlan, options: KubeletOptions): Promise<NodeServices> {
  const { files } = options.os;
  if (!files) {
    const routes = { os: serveNode(options.runtime, options.os), ...healthRoutes(env, () => true) };
    return { ...(await startKubelet(env, options)), routes, async prepareFiles() {} };
  }
  const port = openKubeletPort(env, options);
  const host = createHost(env, plan, { ...options, serve: port.serve }, files);
  const bootsFromFiles = plan.config.kubeadm?.bare || (await files.read(markerFile));
  const direct = bootsFromFiles
    ? undefined
    : { containerd: host.startRuntime(host.nextPid()), kubelet: await host.startKubelet(host.nextPid()) };
  let opening: Promise<ServiceManager> | undefined;
  const manager = () => {
    opening ??= loadModule(() => import('./manager.ts'))
      .then(({ ServiceManager }) => ServiceManager.open(host, direct))
      .catch((error) => {
        opening = undefined;
        throw error;
      });
    return opening;
  };
  if (!direct) await manager();
  const wire: Handler = (request) => serveNode(host.socket.runtime, options.os)(request);
  return {
    routes: {
      units: async (request) => (await manager()).handle(request),
      // Before the first login, nothing can differ from the defaults.
      services: async () => Response.json((await (await opening)?.report()) ?? null),
      runtime: wire,
      os: wire,
      ...healthRoutes(env, port.isServed),
    },
    prepareFiles: () =>
      manager().then(
        (opened) => opened.writeSyslog(),
        () => {},
      ), // systemctl reports the error
    async stop() {
      port.close();
      const opened = await opening?.catch(() => undefined);
      await (opened ?? direct?.kubelet)?.stop();
    },
  };
}

function healthRoutes(env: Env, isKubeletRunning: () => boolean): Record<string, Handler> {
  return {
    'proxy-synced': ({ signal }) => env.network.fetch(`http://${env.name}:${proxyHealthPort}/synced`, { signal }),
    async health({ url }) {
      const isKubelet = url.endsWith('/kubelet');
      if (isKubelet && !isKubeletRunning()) throw new Error('the kubelet is not running');
      return env.network.fetch(`http://${env.name}:${isKubelet ? kubeletPort : proxyHealthPort}/healthz`);
    },
  };
}

/** Keeps the port open for as long as the node runs, and lends it to each kubelet. */
function openKubeletPort(
  env: Env,
  options: KubeletOptions,
): Closable & Pick<Network, 'serve'> & { isServed(): boolean } {
  const stopped = stoppedKubeletHandler(options, options.nodeIp);
  let current = stopped;
  const port = env.network.serve(`${options.nodeName}:${kubeletPort}`, (request) => current(request));
  return {
    close: () => port.close(),
    isServed: () => current !== stopped,
    serve(_host, handler) {
      current = handler;
      return {
        close() {
          current = stopped;
        },
      };
    },
  };
}

const asGoError = (message: string) =>
  message.replace(
    /fetch failed: connect ECONNREFUSED \S+/,
    `dial tcp ${advertiseAddress.address}:${advertiseAddress.port}: connect: connection refused`,
  );

function createHost(env: Env, plan: ClusterPlan, options: KubeletOptions, files: NodeFiles): ServiceHost {
  const journal = new Journal(env.clock);
  const socket = new RuntimeSocket(options.runtime);
  const isLarge = plan.config.nodes.length > largeCluster;
  if (isLarge) journal.capacity = largeClusterJournalCapacity;
  let lastPid = firstPid;
  return {
    env,
    plan,
    options,
    files,
    journal,
    socket,
    markerFile,
    nextPid: () => ++lastPid,
    startRuntime(pid) {
      const log = (message: string) =>
        journal.write(
          'containerd',
          pid,
          `time="${new Date(env.clock.now()).toISOString()}" level=info msg=${JSON.stringify(message)}`,
        );
      if (!isLarge) socket.log = log;
      socket.open();
      socket.log?.('serving...');
      return { pid, startedAt: env.clock.now(), stop: async () => socket.close() };
    },
    async startKubelet(pid, overrides) {
      let klog: Log | undefined = journal.klog('kubelet', pid);
      const log: Log = (severity, source, message, fields) =>
        klog?.(severity, source, message, fields?.['err'] ? { ...fields, err: asGoError(fields['err']) } : fields);
      const version = overrides?.version ?? plan.config.kubeadm?.version ?? kubeletVersion;
      log('I', 'server.go', 'Started kubelet', { kubeletVersion: version });
      const kubelet = await startKubelet(env, { ...options, ...overrides, version, runtime: socket.runtime, log });
      const stopping = new AbortController();
      const { ports } = options.os;
      if (ports) {
        loadModule(() => import('./kubelet-sockets.ts'))
          .then(({ openKubeletSockets }) => openKubeletSockets(env, plan, options.nodeIp, ports, stopping.signal))
          .catch(() => {}); // the kubelet works without them
      }
      return {
        pid,
        startedAt: env.clock.now(),
        stop() {
          stopping.abort();
          klog = undefined; // aborted requests are not errors
          return kubelet.stop();
        },
      };
    },
  };
}
