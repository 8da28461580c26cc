// The real API server over an in-memory store, and a mirror of that store for checkers.

import { createApiServer } from '../../apiserver/index.ts';
import { RestClient } from '../../client/index.ts';
import { Mirror } from '../../cluster/in-process/mirror.ts';
import type { Env } from '../../env/env.ts';
import type { Handler } from '../../env/network.ts';
import { Simulation } from '../../env/simulated/simulation.ts';
import { silentTrace, type Trace } from '../../env/trace.ts';
import { createDirectEtcdClient } from '../../etcd/client/direct.ts';
import type { KeyValue } from '../../etcd/client/types.ts';
import { startStandaloneEtcd } from '../../etcd/standalone.ts';
import { BufferedRequest } from '../../lib/http/buffered-http.ts';

export const url = 'http://kube-apiserver:6443';
export const managerToken = 'manager';
const adminToken = 'admin';

/** Further users with full access, by token, so that a trace tells them apart. */
const users = {
  program: 'system:serviceaccount:default:your-program',
  kubelet: 'system:node:node-1',
  scheduler: 'system:kube-scheduler',
  other: 'system:serviceaccount:default:another-controller',
};
export type User = keyof typeof users | typeof adminToken | typeof managerToken;

export interface Server {
  handle: Handler;
  /** The administrator's client, which has no injected faults. */
  client: RestClient;
  mirror: Mirror;
  stop(): Promise<void>;
}

export const requestOf = (input: string, { method = 'GET', headers, body }: RequestInit = {}): Request =>
  new BufferedRequest(input, { method, headers: Object.entries(headers ?? {}), content: (body ?? '') as string })
    .asRequest;

/** The env with another trace, which by default records nothing. */
export const withTrace = (env: Env, trace: Trace = silentTrace()): Env =>
  Object.create(env, { trace: { value: trace } });

async function start(simulation: Simulation, content: readonly KeyValue[], trace?: Trace) {
  const env = withTrace(simulation.env('kube-apiserver-1'), trace);
  const { backend } = startStandaloneEtcd(env);
  const etcd = createDirectEtcdClient({ member: () => ({ backend }), clock: env.clock, defer: (work) => work() });
  for (const { key, value } of content) await backend.propose({ put: { key, value } });
  const tokens = [
    { token: adminToken, user: 'kubernetes-admin', groups: ['system:masters'] },
    { token: managerToken, user: 'system:kube-controller-manager', groups: [] },
    ...Object.entries(users).map(([token, user]) => ({ token, user, groups: ['system:masters'] })),
  ];
  const server = await simulation.finish(createApiServer(env, { host: 'kube-apiserver-1:6443', etcd, tokens }));
  const fetch = (input: string, init?: RequestInit) => server.handle(requestOf(input, init));
  return { etcd, server, client: new RestClient({ fetch, server: url, token: adminToken, userAgent: 'user' }) };
}

/** The bootstrap objects are the same for every seed, and cost more to write than a scenario. */
let firstContent: Promise<KeyValue[]> | undefined;

async function startOnce(): Promise<KeyValue[]> {
  const simulation = new Simulation();
  const { etcd, server, client } = await start(simulation, []);
  await client.request('POST', '/api/v1/namespaces/default/serviceaccounts', {
    body: { metadata: { name: 'default' } },
  });
  const bootstrapMs = 5000;
  await simulation.run(bootstrapMs);
  await server.stop();
  const allKeys = { key: '\0', rangeEnd: '\0' };
  return (await etcd.range(allKeys)).kvs;
}

export async function startServer(simulation: Simulation, trace?: Trace): Promise<Server> {
  firstContent ??= startOnce();
  const content = await firstContent;
  const { etcd, server, client } = await start(simulation, content, trace);
  const mirror = new Mirror();
  const stopped = new AbortController();
  // An empty store is at revision 1, and each bootstrap object has added one.
  const firstNewRevision = content.length + 2;
  mirror.follow(etcd, firstNewRevision, stopped.signal).catch((error) => {
    if (!stopped.signal.aborted) throw error;
  });
  const stop = () => {
    stopped.abort();
    return server.stop();
  };
  return { handle: server.handle, client, mirror, stop };
}
