// A cluster with hollow nodes, and Deployments for the controller benchmarks.

import { call, startServer, stopServer, usage } from './served.ts';

export const seconds = (ms: number) => `${(ms / 1000).toFixed(2)} s`;
export const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

export interface Row {
  what: string;
  measured: string;
  aim: string;
  /** The worker process's CPU time, which is more reliable than wall time on a shared machine. */
  cpu: string;
}

export interface Cluster {
  call(method: string, path: string, body?: string): Promise<{ code: number; text: string }>;
  /** CPU milliseconds so far, and megabytes. */
  usage(): { cpu: number; memory: number };
  stop(): Promise<void>;
}

export async function ask(server: Cluster, method: string, path: string, body?: unknown) {
  const { code, text } = await server.call(method, path, body === undefined ? undefined : JSON.stringify(body));
  if (code >= 300) throw new Error(`${method} ${path}: ${text}`);
  return JSON.parse(text);
}

export async function until(what: () => Promise<boolean>, pause = 50): Promise<void> {
  while (!(await what())) await sleep(pause);
}

/** Starts a headless cluster and resolves when all its nodes are ready. */
export async function startCluster(nodes: number, nodeFlags: readonly string[] = []): Promise<Cluster> {
  const server = await startServer([`--hollow-nodes=${nodes}`], nodeFlags);
  return whenReady(nodes, {
    call: (method, path, body) => call(server, method, path, body),
    usage: () => usage(server),
    stop: () => stopServer(server),
  });
}

export async function whenReady(nodes: number, server: Cluster): Promise<Cluster> {
  await until(async () => {
    const { items } = await ask(server, 'GET', '/api/v1/nodes');
    const ready = items.filter(
      ({ spec, status }: { spec: { taints?: unknown }; status: { conditions?: Condition[] } }) =>
        status.conditions?.some(({ type, status: value }) => type === 'Ready' && value === 'True' && !spec.taints),
    );
    return ready.length === nodes;
  }, 50 + nodes);
  await until(
    async () => (await server.call('GET', '/api/v1/namespaces/default/serviceaccounts/default')).code === 200,
  );
  return server;
}

interface Condition {
  type: string;
  status: string;
}

export const deployments = (namespace: string) => `/apis/apps/v1/namespaces/${namespace}/deployments`;

export const deployment = (name: string, replicas: number) => ({
  metadata: { name },
  spec: {
    replicas,
    selector: { matchLabels: { app: name } },
    template: {
      metadata: { labels: { app: name } },
      spec: { containers: [{ name: 'web', image: 'nginx', resources: { requests: { cpu: '10m' } } }] },
    },
  },
});
