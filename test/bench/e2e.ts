// npm run bench -- e2e: user-visible latencies in Chromium. Printed, never asserted.
//
//   npm run bench -- e2e [--rounds=3]
//   npm run bench -- e2e download     only the first visit's download
//   npm run bench -- e2e download --against=DIST   its duration, against that of another build
//   npm run bench -- e2e preset       only the kubeadm-style preset against the default cluster
//
// Serves dist/ as `npm start` does (run `npm run build` and `npm run image` first), opens an uninstrumented browser,
// warms the cache with one visit, then measures. The only baseline is an empty browser.

import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { gzipSync } from 'node:zlib';
import { poll } from '../../src/base/lib/testing/poll.ts';
import { openSite } from '../../src/cli/bridge/site/site.ts';
import type { Node } from '../../src/kubernetes/api/generated/types.ts';
import type {} from '../../src/ui/app/automation.ts';
import { type BareBrowser, openBareBrowser } from './bare-browser.ts';
import { compareFirstVisits, measureFirstVisit } from './first-visit.ts';
import { measurePreset } from './preset.ts';

const rounds = Number(process.argv.find((arg) => arg.startsWith('--rounds='))?.slice(9) ?? 3);

const otherBuild = process.argv.find((arg) => arg.startsWith('--against='))?.slice(10);

const kubectl = (page: BareBrowser, line: string) => page.evaluate((text) => window.drydock.kubectl(text), line);

const median = (values: number[]) => [...values].sort((a, b) => a - b)[values.length >> 1] ?? Number.NaN;

/**
 * Polls in the page until kubectl's output satisfies `test`; resolves with the milliseconds since `from` (page time).
 */
async function until(
  page: BareBrowser,
  line: string,
  test: (stdout: string) => boolean,
  limit = 90_000,
): Promise<number> {
  const startTime = Date.now();
  const check = async () => {
    const { stdout } = await kubectl(page, line);
    if (!test(stdout)) throw new Error(`waited ${limit} ms for: ${line}\n${stdout}`);
  };
  await poll(check, { timeout: limit, interval: 25 });
  return Date.now() - startTime;
}

/**
 * Resolves when `count` Linux nodes are schedulable and have reported Ready since this page load. Uses a watch, because
 * polling would take CPU from the nodes.
 */
function linuxNodesReady(page: BareBrowser, count = 2): Promise<void> {
  return page.evaluate(async (wanted) => {
    const opened = Math.floor(performance.timeOrigin / 1000) * 1000;
    const ready = new Set<string | undefined>();
    while (ready.size < wanted) {
      const response = await window.drydock.fetch('/api/v1/nodes?watch=1').catch(() => undefined);
      const reader = response?.ok ? response.body?.pipeThrough(new TextDecoderStream()).getReader() : undefined;
      if (!reader) await new Promise((resolve) => setTimeout(resolve, 25));
      for (let rest = ''; reader && ready.size < wanted;) {
        const { done, value } = await reader.read();
        if (done) break;
        const events = (rest + value).split('\n');
        rest = events.pop() ?? '';
        for (const event of events) {
          const { metadata, spec, status } = (JSON.parse(event) as { object: Node }).object;
          const condition = status?.conditions?.find(({ type }) => type === 'Ready');
          const isNew = condition?.status === 'True' && Date.parse(condition.lastHeartbeatTime ?? '') >= opened;
          const isTainted = spec?.taints?.some(({ key }) => !key.startsWith('node-role.'));
          if (isNew && !isTainted && status?.nodeInfo?.osImage.includes('Debian')) ready.add(metadata.name);
        }
      }
      await reader?.cancel();
    }
  }, count);
}

async function visit(page: BareBrowser, url: string, nodes?: number) {
  const startTime = Date.now();
  await page.goto(url);
  await page.waitFor(
    () =>
      'drydock' in window && document.querySelector('[data-testid="editor"], [aria-label="Editor"], textarea') !== null,
  );
  const interactive = Date.now() - startTime;
  await linuxNodesReady(page, nodes);
  return { interactive, ready: Date.now() - startTime };
}

/** Measures 30 s of idling, after `rest` seconds for the page to settle and collect garbage. */
async function whenIdle(page: BareBrowser, rest: number, when: string): Promise<[string, string, string][]> {
  await sleep(rest * 1000);
  const before = page.usage();
  const seconds = 30;
  await sleep(seconds * 1000);
  const { cpu, memory } = page.usage();
  const what = `idle cluster, 2 Linux nodes, ${when}`;
  return [
    [`${what}: CPU`, `${(((cpu - before.cpu) / seconds) * 100).toFixed(1)} % of a core`, 'under 5 %'],
    [`${what}: memory (PSS, whole browser)`, `${memory.toFixed(0)} MiB`, 'under 600 MiB'],
  ];
}

/** Measures repeated operations in a warm page. */
async function whenWarm(page: BareBrowser): Promise<[string, string, string][]> {
  const often = async (measure: (round: number) => Promise<number>) => {
    const times: number[] = [];
    for (let round = 0; round < 7; round++) times.push(await measure(round));
    return `${Math.round(median(times))} ms`;
  };
  const timed = async (...commands: string[]) => {
    const startTime = Date.now();
    for (const command of commands) {
      const { exitCode, stderr } = await kubectl(page, command);
      if (exitCode !== 0) throw new Error(stderr);
    }
    return Date.now() - startTime;
  };
  const start = async (name: string, node: string, what: string) => {
    await sleep(1500);
    const spec = { nodeSelector: { 'kubernetes.io/hostname': node } };
    return timed(
      `run ${name} --overrides='${JSON.stringify({ spec })}' ${what}`,
      `wait --for=condition=Ready pod/${name}`,
    );
  };
  const busybox = await often((round) => start(`box-${round}`, 'node-1', '--image=busybox:1.36 -- sleep 3600'));
  const nginx = await often((round) => start(`web-${round}`, 'node-2', '--image=nginx:1.22'));
  await timed('expose pod web-0 --port=80');
  await start('client', 'node-1', '--image=nginx:1.22');
  const curl = "exec client -- curl -s -o /dev/null -w '%{http_code} %{time_total}' web-0";
  await until(page, curl, (stdout) => stdout.startsWith('200'));
  const curled = async () => Number((await kubectl(page, curl)).stdout.slice(4)) * 1000;
  return [
    ['open for a while: apply -> one busybox pod Running', busybox, '400 ms'],
    ['apply -> nginx Running', nginx, '400 ms'],
    ['kubectl exec ... true', await often(() => timed('exec box-0 -- true')), '70 ms'],
    ['curl by Service name across nodes: calls 1 to 7', await often(curled), '60 ms'],
    ['  calls 8 to 14', await often(curled), '60 ms'],
    ['  calls 15 to 21', await often(curled), '60 ms'],
  ];
}

/** Time from adding a Linux node until it is schedulable, in ms. */
async function addNode(page: BareBrowser): Promise<number> {
  const name = await page.evaluate(() => window.drydock.cluster?.nodePool?.add());
  const state = `get node ${name} -o jsonpath='{.status.conditions[?(@.type=="Ready")].status}{.spec.taints}'`;
  const took = await until(page, state, (stdout) => stdout === 'True');
  await sleep(3000);
  await page.evaluate(() => window.drydock.cluster?.nodePool?.remove());
  return took;
}

if (!existsSync('dist/node/manifest.json')) throw new Error('dist/ has no Linux node: npm run image && npm run build');
if (otherBuild) await compareFirstVisits([resolve('dist'), resolve(otherBuild)], rounds);
else if (!process.argv.includes('preset')) await measureFirstVisit(resolve('dist'));
if (process.argv.includes('download')) process.exit();

const server = await openSite({ directory: resolve('dist'), port: 0, routes: [] });
const { url } = server;
await measurePreset(url, visit);
if (process.argv.includes('preset')) process.exit();

const page = await openBareBrowser();
const rows: [string, string, string][] = [];
try {
  await sleep(2000);
  const empty = page.usage().memory;
  await visit(page, url);
  // the first visit stores the site meanwhile
  await sleep(15_000);
  await page.goto('about:blank');
  await sleep(1500);
  await visit(page, url);
  rows.push(['the browser before it opens the page', `${empty.toFixed(0)} MiB`, 'none']);
  rows.push(...(await whenIdle(page, 40, 'second minute')), ...(await whenIdle(page, 110, 'fourth minute')));
  // Simulated input keeps the page from idling.
  await page.evaluate(() => setInterval(() => document.dispatchEvent(new PointerEvent('pointermove')), 5000));
  rows.push(...(await whenIdle(page, 5, 'with a reader at it')).slice(0, 1));
  const interactive: number[] = [];
  const ready: number[] = [];
  const running: number[] = [];
  const relisted: number[] = [];
  for (let round = 0; round < rounds; round++) {
    // Heartbeats have one-second resolution, and the previous page's must not count for this one.
    await page.goto('about:blank');
    await sleep(1500);
    const times = await visit(page, url);
    interactive.push(times.interactive);
    ready.push(times.ready);

    const applied = Date.now();
    await kubectl(page, 'create deployment bench --image=busybox:1.36 --replicas=2 -- sleep 3600');
    await until(page, 'rollout status deployment bench', (stdout) => stdout.includes('successfully rolled out'));
    running.push(Date.now() - applied);

    const reloaded = Date.now();
    await page.goto(url);
    await page.waitFor(() => 'drydock' in window);
    await until(page, 'get deployments', (stdout) => stdout.includes('bench'));
    relisted.push(Date.now() - reloaded);
    await linuxNodesReady(page);
    // sleep ignores SIGTERM.
    await kubectl(page, 'delete deployment bench');
    await kubectl(page, 'delete pods -l app=bench --grace-period=1');
  }
  rows.push(['navigation, assets cached -> shell interactive', `${median(interactive)} ms`, '1500 ms']);
  rows.push([
    'navigation, assets cached -> control plane serving, both Linux nodes Ready',
    `${median(ready)} ms`,
    '3000 ms',
  ]);
  rows.push(['apply (image present) -> 2 busybox pods Running', `${median(running)} ms`, '1000 ms']);
  rows.push(['reload -> previous objects listed', `${median(relisted)} ms`, '3000 ms']);

  rows.push(...(await whenIdle(page, 40, 'after those reloads')));
  rows.push(...(await whenWarm(page)));
  const added: number[] = [];
  for (let round = 0; round < rounds; round++) added.push(await addNode(page));
  rows.push(['a Linux node added -> takes pods', `${median(added)} ms`, '2000 ms']);
} finally {
  await page.close();
  await server.close();
}

const initial = [...readFileSync('dist/index.html', 'utf8').matchAll(/(?:src|href)="\.\/(assets\/[^"]+\.js)"/g)].map(
  ([, file]) => file as string,
);
const bytes = initial.reduce((sum, file) => sum + gzipSync(readFileSync(join('dist', file))).length, 0);
rows.push([
  `initial JavaScript without Monaco and v86, gzip (${initial.length} files)`,
  `${(bytes / 1024).toFixed(0)} KiB`,
  '250 KiB',
]);

const width = Math.max(...rows.map(([what]) => what.length));
console.log(`\nmedians of ${rounds} rounds`);
for (const [what, figure, aim] of rows) console.log(`${what.padEnd(width)}  ${figure.padStart(18)}   (aim ${aim})`);
