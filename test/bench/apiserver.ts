// npm run bench -- apiserver: create, get, patch and delete by 16 clients over loopback HTTPS, a list of 10,000 pods,
// 1,000 watchers at 500 events/s, and memory use. Runs with in-memory etcd, with three durable members, against the
// real kube-apiserver, and in Chromium over ports. Printed, never asserted.
//
// `verbs list watch memory durable real envtest chromium` selects sections. In `real` both sides sync each write to
// disk, and in `envtest` neither does. DRYDOCK_BENCH_SCALE=0.1 scales the load. The server runs in a separate process
// (test/bench/served.ts).

import { mkdtempSync, rmSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { startRealServer } from '../conformance/apiserver/pair.ts';
import { inBrowser } from './apiserver-browser.ts';
import { configMap, configMaps, pod, pods as podsPath, serviceAccount, serviceAccounts } from './apiserver-objects.ts';
import { Connection } from './connection.ts';
import { findPrograms, startEnvtest } from './envtest.ts';
import { inParallel, percentile, timed } from './parallel.ts';
import { call, type Server, startServer, stopServer, usage } from './served.ts';

const scale = Number(process.env['DRYDOCK_BENCH_SCALE'] ?? 1);
const clients = 16;
const writes = Math.round(5000 * scale);
const pods = Math.round(10_000 * scale);
const watchers = Math.round(1000 * scale);
const objects = Math.round(150_000 * scale);

async function measure(server: Server, title: string, count: number, one: (i: number) => Promise<{ code: number }>) {
  const before = usage(server).cpu;
  const { perSecond, p50, p99, failed } = await timed(clients, count, async (i) => (await one(i)).code);
  const cpu = (usage(server).cpu - before) / count;
  console.log(
    `${title.padEnd(8)} ${perSecond.toFixed(0).padStart(6)}/s  p50 ${p50}  p99 ${p99}  server CPU ${cpu.toFixed(2)} ms each${failed ? `  ${failed} failed` : ''}`,
  );
  return failed ? Number.NaN : perSecond;
}

const requests = Object.entries<(server: Server, i: number) => Promise<{ code: number }>>({
  create: (server, i) => call(server, 'POST', configMaps, configMap(`c${i}`)),
  get: (server, i) => call(server, 'GET', `${configMaps}/c${i}`),
  patch: (server, i) =>
    call(server, 'PATCH', `${configMaps}/c${i}`, `{"data":{"n":"${i}"}}`, 'application/merge-patch+json'),
  delete: (server, i) => call(server, 'DELETE', `${configMaps}/c${i}`),
});

async function verbs(server: Server): Promise<void> {
  for (const [verb, request] of requests) await measure(server, verb, writes, (i) => request(server, i));
}

/**
 * Each verb on our server and then on the real one; twice, because the first round includes JIT compilation. The real
 * server's CPU time excludes its etcd.
 */
async function beside(
  ours: Server,
  startReal: (binary: string) => Promise<Omit<Server, 'idle'> & { stop(): Promise<void> }>,
): Promise<void> {
  const found = findPrograms();
  if (found.missing !== undefined) return console.log(`skipped: ${found.missing}`);
  const real = { ...(await startReal(found.path)), idle: [] };
  try {
    for (const round of ['cold', 'warm']) {
      const ratios: string[] = [];
      for (const [verb, request] of requests) {
        const rate = (server: Server, title: string) => measure(server, title, writes, (i) => request(server, i));
        ratios.push(`${verb} ${((await rate(ours, verb)) / (await rate(real, '  real'))).toFixed(1)}x`);
      }
      console.log(`ours / real, ${round}: ${ratios.join(', ')}`);
    }
  } finally {
    await real.stop();
  }
}

async function listPods(server: Server): Promise<void> {
  await call(server, 'POST', serviceAccounts, serviceAccount);
  await measure(server, 'pods', pods, (i) => call(server, 'POST', podsPath, pod(`p${i}`)));
  for (let i = 0; i < 3; i++) {
    const from = performance.now();
    const { text } = await call(server, 'GET', podsPath);
    console.log(
      `list     ${pods} pods, ${(text.length / 1e6).toFixed(1)} MB in ${(performance.now() - from).toFixed(0)} ms`,
    );
  }
}

/**
 * Opens the watchers, then writes 500 times a second for ten seconds. All see the same events in one order, so that
 * only the first needs to be read to know which is which.
 */
async function watch(server: Server): Promise<void> {
  const list = JSON.parse((await call(server, 'GET', `${configMaps}?limit=1`)).text) as {
    metadata: { resourceVersion: string };
  };
  const path = `${configMaps}?watch=1&resourceVersion=${list.metadata.resourceVersion}`;
  const events = 5000;
  /** The arrival time of event n at watcher w, at index w * events + n. */
  const arrived = new Float64Array(watchers * events);
  let count = 0;
  let text = '';
  const open: Connection[] = [];
  for (let w = 0; w < watchers; w++) {
    const connection = await Connection.open(server.port);
    let n = 0;
    await connection.stream({ path, token: server.token }, (chunk) => {
      const now = performance.now();
      if (w === 0) text += chunk.toString('latin1');
      for (const lines = countEvents(chunk) + n; n < lines; n++, count++) arrived[w * events + n] = now;
    });
    open.push(connection);
  }
  const sent = new Map<string, number>();
  const before = usage(server).cpu;
  const own = process.cpuUsage();
  const began = performance.now();
  await inParallel(clients, events, async (i) => {
    const due = began + i * 2;
    const wait = due - performance.now();
    if (wait > 0) await new Promise((resolve) => setTimeout(resolve, wait));
    sent.set(`w${i}`, performance.now());
    await call(server, 'POST', configMaps, JSON.stringify({ metadata: { name: `w${i}` } }));
  });
  const seconds = (performance.now() - began) / 1000;
  for (let i = 0; i < 100 && count < watchers * events; i++) await new Promise((resolve) => setTimeout(resolve, 100));
  const cpu = (usage(server).cpu - before) / events;
  const { user, system } = process.cpuUsage(own);
  const order = [...text.matchAll(/"name":"(w\d+)"/g)].map(([, name]) => sent.get(name as string) ?? 0);
  const delaysFrom = (first: number) =>
    arrived
      .map((at, i) => at - (order[i % events] ?? 0))
      .filter((_, i) => arrived[i] !== 0 && i % events >= first)
      .sort();
  const [delays, warm] = [delaysFrom(0), delaysFrom(events / 2)];
  console.log(
    `watch    ${watchers} watchers, ${(events / seconds).toFixed(0)} events/s, ${count} of ${watchers * events} seen, p50 ${percentile(delays, 0.5)}  p99 ${percentile(delays, 0.99)} from request to event (of the second half: p50 ${percentile(warm, 0.5)}  p99 ${percentile(warm, 0.99)})  CPU per event: server ${cpu.toFixed(2)} ms, clients ${((user + system) / 1000 / events).toFixed(2)} ms`,
  );
  for (const each of open) each.close();
}

/**
 * Counts the events that end in this chunk by "}" and a newline, which occurs in no chunk header and nowhere else in
 * the JSON.
 */
function countEvents(chunk: Buffer): number {
  let count = 0;
  for (let at = chunk.indexOf(10); at >= 0; at = chunk.indexOf(10, at + 1)) if (chunk[at - 1] !== 13) count++;
  return count;
}

async function memory(server: Server): Promise<void> {
  const before = usage(server).memory;
  await inParallel(clients, objects, async (i) => {
    await call(server, 'POST', configMaps, configMap(`m${i}`));
  });
  const after = usage(server).memory;
  console.log(`memory   ${objects} objects: ${after.toFixed(0)} MiB resident (${before.toFixed(0)} before)`);
}

/** `members`: of a durable etcd; 0 for one in memory. */
async function run(
  title: string,
  members: number,
  work: readonly ((server: Server, folder: string) => Promise<void>)[],
) {
  const folder = mkdtempSync(join(tmpdir(), 'drydock-bench-'));
  const storage = members > 0 ? [`--data-dir=${join(folder, 'data')}`, `--etcd-members=${members}`] : [];
  console.log(`--- ${title}, ${clients} clients; load ${loadavg()[0]?.toFixed(1)}`);
  const began = performance.now();
  const server = await startServer(['--no-controllers', ...storage]);
  console.log(`ready    ${(performance.now() - began).toFixed(0)} ms`);
  try {
    for (const each of work) await each(server, folder);
  } finally {
    await stopServer(server);
    rmSync(folder, { recursive: true, force: true });
  }
}

const wanted = process.argv.slice(2);
const parts = { verbs, list: listPods, watch, memory };
const chosen = Object.entries(parts).flatMap(([name, part]) =>
  wanted.length === 0 || wanted.includes(name) ? [part] : [],
);
if (chosen.length > 0) await run('store in memory', 0, chosen);
if (wanted.length === 0 || wanted.includes('durable')) await run('three durable members', 3, [verbs]);
if (wanted.length === 0 || wanted.includes('real'))
  await run('one durable member, beside kube-apiserver', 1, [
    (ours, folder) => beside(ours, (binary) => startRealServer(binary, folder)),
  ]);
if (wanted.length === 0 || wanted.includes('envtest'))
  await run("store in memory, beside envtest's programs", 0, [(ours) => beside(ours, startEnvtest)]);
if (wanted.length === 0 || wanted.includes('chromium')) {
  console.log(`--- in Chromium over ports, IndexedDB, ${clients} clients; load ${loadavg()[0]?.toFixed(1)}`);
  await inBrowser(scale);
}
