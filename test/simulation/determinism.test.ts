// The same seed gives the same run, event by event and revision by revision, whatever else runs in the process.

import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { pick, seededRandom } from '../../src/base/env/random.ts';
import { createMemoryDisks } from '../../src/base/env/simulated/memory-disk.ts';
import { readOptions } from '../../src/cli/bridge/library/options.ts';
import { startInVirtualTime } from '../../src/cli/bridge/library/virtual-time.ts';
import { type InProcessCluster, startSimulatedCluster } from '../../src/cluster/in-process/in-process-cluster.ts';
import type { SimulatedHost } from '../../src/cluster/in-process/simulated-host.ts';
import { createEtcdClient } from '../../src/kubernetes/etcd/client/index.ts';
import { seedCount } from './seed-count.ts';

type Simulated = InProcessCluster<SimulatedHost>;

/** Web Crypto generates it, and takes no seed. */
const signingKey = '/drydock/service-account-signing-key';
const hashOf = (value: unknown) => createHash('sha256').update(JSON.stringify(value)).digest('hex');

const labels = { app: 'web' };
const template = { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'nginx' }] } };
const objects = {
  '/apis/apps/v1/namespaces/default/deployments': { replicas: 3, selector: { matchLabels: labels }, template },
  '/api/v1/namespaces/default/services': { selector: labels, ports: [{ port: 80 }] },
};

async function disturb({ host, fetch, faults, processes }: Simulated, seed: number): Promise<void> {
  const { simulation } = host;
  const random = seededRandom(seed);
  await simulation.run(5000);
  for (const [path, spec] of Object.entries(objects)) {
    const body = JSON.stringify({ metadata: { name: 'web' }, spec });
    const headers = { 'content-type': 'application/json' };
    expect((await simulation.finish(fetch(path, { method: 'POST', headers, body }))).status).toBe(201);
  }
  const victim = () => pick(random, processes()).name;
  const [slow, isolated, killed] = [victim(), victim(), victim()];
  const steps = [
    () => faults.setTrouble(slow, { delay: 20, loss: 0.1, skew: 500 }),
    () => faults.cut(isolated, '*'),
    () => faults.kill(killed),
    () => faults.heal(isolated, '*'),
    () => faults.start(killed),
    () => faults.setTrouble(slow, {}),
  ];
  for (const [i, step] of steps.entries()) {
    await simulation.run(random.next() * 5 ** i);
    step();
  }
  await simulation.run(10_000);
}

async function historyOf({ host }: Simulated): Promise<unknown[]> {
  const { timers: clock, random, outside } = host;
  const etcd = createEtcdClient({ endpoints: ['http://etcd-1:2379'], fetch: outside.fetch, clock, random });
  const everything = { key: '\0', rangeEnd: '\0' };
  const { revision } = await etcd.range({ key: signingKey });
  const history: unknown[] = [];
  for await (const { events } of etcd.watch({ ...everything, startRevision: 1 }, new AbortController().signal)) {
    for (const { type, kv } of events) history.push([type, kv.key, kv.modRevision, kv.key !== signingKey && kv.value]);
    if ((events.at(-1)?.kv.modRevision ?? 0) >= revision) break;
  }
  return history;
}

async function fingerprint(cluster: Simulated, seed: number) {
  try {
    await disturb(cluster, seed);
    const events = cluster.trace.events();
    const history = await cluster.host.simulation.finish(historyOf(cluster));
    expect(Math.min(events.length, history.length)).toBeGreaterThan(100);
    return { seed, trace: hashOf(events), history: hashOf(history) };
  } finally {
    await cluster.stop();
  }
}

const clusters: [name: string, start: (seed: number) => Promise<Simulated>][] = [
  [
    "the library's cluster",

    async (seed) => {
      const mode = await startInVirtualTime(readOptions({ seed }).headless, new AbortController().signal, undefined);
      return mode.cluster as Simulated;
    },
  ],
  [
    "the page's cluster, with Raft, leader elections and random latency",

    async (seed) => startSimulatedCluster({ seed, openDisk: createMemoryDisks().open }),
  ],
];

const pairs = seedCount(25);

test.each(clusters)(
  '%s repeats each seed, alone and beside another cluster',
  { timeout: 600_000 },
  async (_, start) => {
    const run = async (seed: number) => fingerprint(await start(seed), seed);
    const traces = new Set<string>();
    for (let seed = 1; seed < 2 * pairs; seed += 2) {
      const alone = [await run(seed), await run(seed + 1)];
      expect(await Promise.all([run(seed), run(seed + 1)])).toEqual(alone);
      for (const { trace } of alone) traces.add(trace);
    }
    expect(traces.size).toBe(2 * pairs);
  },
);
