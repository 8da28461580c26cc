// A cluster at upstream's scalability limit: heartbeat cost, pod startup time and memory.

import {
  ask,
  type Cluster,
  deployment,
  deployments,
  type Row,
  seconds,
  sleep,
  startCluster,
  until,
} from './loops-cluster.ts';
import { inParallel } from './parallel.ts';

/** Node's own limit is about 4 GiB. */
const heapFlags = ['--max-old-space-size=14000', '--max-semi-space-size=192'];
const perDeployment = 500;
const perNamespace = 10;

/** The server's share of a core over one idle minute, and its memory. */
async function atRest(server: Cluster): Promise<string> {
  await sleep(20_000);
  const before = server.usage().cpu;
  await sleep(60_000);
  const { cpu, memory } = server.usage();
  return `${Math.round((cpu - before) / 600)} % of a core, ${(memory / 1024).toFixed(1)} GiB`;
}

async function rollOutOne(server: Cluster, index: number): Promise<void> {
  const namespace = `team-${Math.floor(index / perNamespace)}`;
  await server.call('POST', '/api/v1/namespaces', JSON.stringify({ metadata: { name: namespace } }));
  const account = `/api/v1/namespaces/${namespace}/serviceaccounts/default`;
  await until(async () => (await server.call('GET', account)).code === 200);
  const name = `web-${index}`;
  await ask(server, 'POST', deployments(namespace), deployment(name, perDeployment));
  await until(
    async () => (await ask(server, 'GET', `${deployments(namespace)}/${name}`)).status.readyReplicas === perDeployment,
    500,
  );
}

export async function limit(nodes: number, pods: number, print: (row: Row) => void): Promise<void> {
  let began = performance.now();
  const since = () => seconds(performance.now() - began);
  const server = await startCluster(nodes, heapFlags);
  print({ what: `${nodes} nodes, all Ready`, measured: since(), aim: 'under one core', cpu: await atRest(server) });
  began = performance.now();
  const count = Math.ceil(pods / perDeployment);
  const before = server.usage().cpu;
  let done = 0;
  await inParallel(2, count, async (index) => {
    await rollOutOne(server, index);
    if (++done % Math.ceil(count / 10) !== 0 || done === count) return;
    const { cpu, memory } = server.usage();
    const cost = `${seconds(cpu - before)}, ${(memory / 1024).toFixed(1)} GiB`;
    print({ what: `  with ${done * perDeployment} pods`, measured: since(), aim: '', cpu: cost });
  });
  print({ what: `  with ${count * perDeployment} pods`, measured: since(), aim: '16 GiB', cpu: await atRest(server) });
  const lost = await ask(server, 'GET', '/api/v1/namespaces/default/events?fieldSelector=reason%3DNodeNotReady');
  print({ what: '  nodes that were taken for dead meanwhile', measured: `${lost.items.length}`, aim: '0', cpu: '' });
  await server.stop();
}
