// A simulated cluster of only an API server and an in-memory store, and a mirror of that store for checkers.

import type { Env } from '../../../base/env/env.ts';
import type { Handler } from '../../../base/env/network.ts';
import type { Simulation } from '../../../base/env/simulated/simulation.ts';
import { silentTrace, type Trace } from '../../../base/env/trace.ts';
import { BufferedRequest } from '../../../base/lib/http/buffered-http.ts';
import { assembleCluster, type StartingState } from '../../../cluster/assembly/assemble.ts';
import { type ClusterConfig, defaultClusterConfig, replicasOfEach } from '../../../cluster/config/config.ts';
import { MemoryStore } from '../../../cluster/in-process/memory-store.ts';
import { Mirror } from '../../../cluster/in-process/mirror.ts';
import { simulatedHost } from '../../../cluster/in-process/simulated-host.ts';
import { apiServerProcess } from '../../../cluster/processes/kube-apiserver.ts';
import { createApiServer } from '../../../kubernetes/apiserver/index.ts';
import { RestClient } from '../../../kubernetes/client/index.ts';

export const url = 'http://kube-apiserver:6443';
export const managerToken = 'manager';
const adminToken = 'admin';

/** Further users with full access, by token, so that a trace tells them apart. */
const users = {
  program: 'system:serviceaccount:default:your-program',
  kubelet: 'system:node:node-1',
  scheduler: 'system:kube-scheduler',
  builtIn: 'system:serviceaccount:kube-system:controller-manager',
  other: 'system:serviceaccount:default:another-controller',
};
export type User = keyof typeof users | typeof adminToken | typeof managerToken;

export interface Server {
  simulation: Simulation;
  handle: Handler;
  /** The administrator's client, which has no injected faults. */
  client: RestClient;
  /** Has the objects that were written since the start. */
  mirror: Mirror;
  /** The contents of the store, from which another server can start. */
  entries(): { key: string; value: string }[];
  stop(): Promise<void>;
}

export const requestOf = (input: string, { method = 'GET', headers, body }: RequestInit = {}): Request =>
  new BufferedRequest(input, { method, headers: Object.entries(headers ?? {}), content: (body ?? '') as string })
    .asRequest;

/** The env with another trace, which by default records nothing. */
export const withTrace = (env: Env, trace: Trace = silentTrace()): Env =>
  Object.create(env, { trace: { value: trace } });

const config: ClusterConfig = {
  ...defaultClusterConfig,
  nodes: [],
  controlPlane: { ...replicasOfEach(0), apiServers: 1 },
};

const credentials = [
  { token: adminToken, user: 'kubernetes-admin', groups: ['system:masters'] },
  { token: managerToken, user: 'system:kube-controller-manager', groups: [] },
  ...Object.entries(users).map(([token, user]) => ({ token, user, groups: ['system:masters'] })),
];

export interface ServerOptions {
  /** Default: the objects of a new cluster. */
  state?: StartingState;
  /** See `ApiServerConfig`. */
  minimal?: boolean;
  /** Returns the API server's trace. */
  openTrace?: ((simulation: Simulation) => Trace | undefined) | undefined;
}

/** The bootstrap objects are the same for every seed, and cost more to write than a scenario. */
let bootstrapped: Promise<StartingState> | undefined;

async function bootstrap(): Promise<StartingState> {
  const server = await startServer(1, { state: {} });
  await server.client.request('POST', '/api/v1/namespaces/default/serviceaccounts', {
    body: { metadata: { name: 'default' } },
  });
  const bootstrapMs = 5000;
  await server.simulation.run(bootstrapMs);
  await server.stop();
  return { entries: server.entries() };
}

/** The caller plays the controllers, the scheduler and the nodes itself. */
export async function startServer(seed: number, { state, minimal, openTrace }: ServerOptions = {}): Promise<Server> {
  if (!state) bootstrapped ??= bootstrap();
  const store = new MemoryStore();
  let handle!: Handler;
  const apiServer = apiServerProcess(async (env, { host, etcd, tokens }) => {
    const server = await createApiServer(withTrace(env, openTrace?.(simulation)), { host, etcd, tokens, minimal });
    handle = server.handle;
    return server;
  });
  const cluster = assembleCluster({
    config,
    host: simulatedHost({ seed }),
    store,
    components: { 'kube-apiserver': apiServer },
    state: state ?? (await bootstrapped),
    plan: { credentials },
  });
  const { simulation } = cluster.host;
  await simulation.finish(cluster.launch('kube-apiserver'));
  const fetch = (input: string, init?: RequestInit) => handle(requestOf(input, init));
  const client = new RestClient({ fetch, server: url, token: adminToken, userAgent: 'user' });
  const mirror = new Mirror();
  const stopped = new AbortController();
  store.feed(mirror, stopped.signal);
  const stop = () => {
    stopped.abort();
    return cluster.stop();
  };
  return { simulation, handle, client, mirror, entries: () => store.entries(), stop };
}
