// npm run bench -- loops: controller and scheduler performance on hollow nodes. Printed with targets, never asserted.
// - `rollout growth decisions scheduling namespace failover` selects sections.
// - `limit` runs the largest cluster, which takes up to an hour and 16 GiB.
// - `--chromium` runs rollout, growth and namespace in the page (from dist/: `npm run build` first).
// - `ratio [--rounds=3]` alternates the rollout between headless and the page (also from dist/), and compares them.
// - DRYDOCK_BENCH_SCALE=0.1 scales the load.

import { loadavg } from 'node:os';
import { wholeOption } from '../../scripts/lib/whole-option.ts';
import { startControllerManager } from '../../src/kubernetes/controllers/index.ts';
import { startInside, server as url } from './inside.ts';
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
import { decide } from './loops-decisions.ts';
import { limit } from './loops-limit.ts';
import { startInPage } from './loops-page.ts';
import { schedule } from './loops-scheduling.ts';
import { median } from './median.ts';
import { inParallel } from './parallel.ts';

const scale = Number(process.env['DRYDOCK_BENCH_SCALE'] ?? 1);
const scaled = (count: number) => Math.max(1, Math.round(count * scale));

const inChromium = process.argv.includes('--chromium');
const start = inChromium ? startInPage : startCluster;

function print({ what, measured, aim, cpu }: Row): void {
  console.log(`${what.padEnd(52)} ${measured.padStart(14)}   ${aim.padEnd(16)} ${cpu}`);
}

/** Creates Deployments of at most 500 pods each; resolves when all pods are Ready. */
async function rollOut(server: Cluster, pods: number, namespace = 'default'): Promise<{ ms: number; cpu: number }> {
  const before = server.usage().cpu;
  const began = performance.now();
  const names: string[] = [];
  for (let left = pods; left > 0; left -= 500) {
    const name = `web-${pods}-${names.length}`;
    names.push(name);
    await ask(server, 'POST', deployments(namespace), deployment(name, Math.min(left, 500)));
  }
  for (const name of names)
    await until(async () => {
      const { spec, status } = await ask(server, 'GET', `${deployments(namespace)}/${name}`);
      return status.readyReplicas === spec.replicas;
    });
  return { ms: performance.now() - began, cpu: server.usage().cpu - before };
}

async function rollout(): Promise<void> {
  const server = await start(10);
  const { ms, cpu } = await rollOut(server, scaled(200));
  print({
    what: `Deployment of ${scaled(200)} pods, all Ready`,
    measured: seconds(ms),
    aim: '1.5 s',
    cpu: seconds(cpu),
  });
  await server.stop();
}

/** Times the first rollout of a new cluster, once the work of its startup is over. */
async function firstRollout(starting: Promise<Cluster>): ReturnType<typeof rollOut> {
  const server = await starting;
  await sleep(5000);
  const result = await rollOut(server, scaled(200));
  await server.stop();
  return result;
}

async function ratio(): Promise<void> {
  const [times, cpuTimes]: [number[], number[]] = [[], []];
  for (let round = 1; round <= wholeOption(process.argv, 'rounds', 3); round++) {
    const headless = await firstRollout(startCluster(10));
    const page = await firstRollout(startInPage(10));
    for (const [host, { ms, cpu }] of Object.entries({ headless, page }))
      print({
        what: `${scaled(200)} pods, round ${round}: ${host}`,
        measured: seconds(ms),
        aim: '',
        cpu: seconds(cpu),
      });
    times.push(page.ms / headless.ms);
    cpuTimes.push(page.cpu / headless.cpu);
  }
  print({
    what: 'page relative to headless, median',
    measured: `${median(times).toFixed(2)}x`,
    aim: '1.5x',
    cpu: `${median(cpuTimes).toFixed(2)}x`,
  });
}

async function growth(): Promise<void> {
  // every node of a page is a thread
  const sizes = inChromium
    ? ([
        [500, 10],
        [1000, 20],
        [2000, 20],
      ] as const)
    : ([
        [1000, 100],
        [2000, 200],
        [5000, 500],
      ] as const);
  for (const [pods, nodes] of sizes) {
    const server = await start(scaled(nodes));
    const { ms, cpu } = await rollOut(server, scaled(pods));
    const each = (cpu / scaled(pods)).toFixed(1);
    print({
      what: `${scaled(pods)} pods on ${scaled(nodes)} nodes, all Ready`,
      measured: seconds(ms),
      aim: pods === 5000 ? '25 s, linear' : '',
      cpu: `${seconds(cpu)}, ${each} ms a pod`,
    });
    await server.stop();
  }
}

async function decisions(): Promise<void> {
  const nodes = scaled(5000);
  for (const shape of ['basic', 'spread', 'affinity', 'preemption'])
    print({
      what: `one decision, ${nodes} nodes: ${shape}`,
      measured: '',
      aim: '',
      cpu: `${(await decide(shape, nodes, shape === 'preemption' ? 200 : 1000)).toFixed(2)} ms`,
    });
}

async function scheduling(): Promise<void> {
  const nodes = scaled(5000);
  for (const [shape, pods, aim] of [
    ['basic', 2000, 800],
    ['spread', 1000, 250],
    ['affinity', 1000, 100],
    ['beside preemption', 5000, 400],
    ['preemption', 500, undefined],
  ] as const) {
    const { perSecond, cpuMsPerPod } = await schedule(shape, nodes, scaled(pods));
    print({
      what: `scheduling alone, ${nodes} nodes: ${shape}`,
      measured: `${perSecond.toFixed(0)} pods/s`,
      aim: aim ? `${aim} pods/s` : '',
      cpu: `${cpuMsPerPod.toFixed(2)} ms a pod, API server included`,
    });
  }
}

async function namespace(): Promise<void> {
  const server = await start(20);
  await ask(server, 'POST', '/api/v1/namespaces', { metadata: { name: 'full' } });
  await until(async () => (await server.call('GET', '/api/v1/namespaces/full/serviceaccounts/default')).code === 200);
  await rollOut(server, scaled(1000), 'full');
  await inParallel(16, scaled(4000), async (i) => {
    await ask(server, 'POST', '/api/v1/namespaces/full/configmaps', {
      metadata: { name: `c${i}` },
      data: { n: `${i}` },
    });
  });
  const before = server.usage().cpu;
  const began = performance.now();
  await ask(server, 'DELETE', '/api/v1/namespaces/full');
  await until(async () => (await server.call('GET', '/api/v1/namespaces/full')).code === 404);
  print({
    what: `a namespace of ${scaled(1000)} running pods and ${scaled(4000)} others, deleted`,
    measured: seconds(performance.now() - began),
    aim: '10 s',
    cpu: seconds(server.usage().cpu - before),
  });
  await server.stop();
}

/**
 * Kills the leading controller manager while it creates a Deployment's pods. The standby must finish without
 * duplicates.
 */
async function failover(): Promise<void> {
  const pods = scaled(200);
  const inside = await startInside();
  const names = ['kube-controller-manager-1', 'kube-controller-manager-2'];
  const managers = [];
  for (const name of names) {
    managers.push(await startControllerManager(inside.envOf(name), { server: url, token: inside.token }));
    await sleep(500);
  }
  const account = '/api/v1/namespaces/default/serviceaccounts/default';
  await until(() => inside.ask('GET', account).then(Boolean, () => false));
  let created = 0;
  const halfWay = new Promise<void>((resolve) => {
    inside.answered = (method, path, status) => {
      if (method === 'POST' && path.endsWith('/pods') && status === 201 && ++created >= pods / 2) resolve();
    };
  });
  await inside.ask('POST', deployments('default'), deployment('web', pods));
  await halfWay;
  inside.kill(names[0] as string);
  const killed = performance.now();
  const before = created;
  await until(async () => created > before);
  const tookOver = performance.now() - killed;
  await until(async () => created >= pods);
  await sleep(2000);
  print({
    what: 'failover of the controller manager that led',
    measured: seconds(tookOver),
    aim: '15.5 s',
    cpu: created === pods ? 'no pod made twice' : `${created - pods} pods too many`,
  });
  for (const manager of managers) await manager.stop();
  await inside.stop();
}

const parts = { rollout, growth, namespace, ...(!inChromium && { decisions, scheduling, failover }) };
const wanted = process.argv.slice(2).filter((word) => !word.startsWith('--'));
console.log(`load ${loadavg()[0]?.toFixed(1)}`);
print({ what: '', measured: 'measured', aim: 'aim', cpu: 'CPU' });
for (const [name, part] of Object.entries(parts)) if (wanted.length === 0 || wanted.includes(name)) await part();
if (wanted.includes('ratio')) await ratio();
if (wanted.includes('limit')) await limit(scaled(5000), scaled(150_000), print);
process.exit(0);
