// Does the same work in the page beside 0, 1 and 4 busy loops per core, and compares the outcomes
// (docs/learning/time.md).
//
//   npm run image && npm run build        prerequisite
//   node test/suites/busy/run.ts 0 4   only these numbers of loops per core; the first is the reference
//   DRYDOCK_TEST_SEED=N                only one of the lessons, drawn by this seed

import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { type Browser, chromium, type Page } from '@playwright/test';
import { preview } from 'vite';
import { chromiumArgs, chromiumPath } from '../../../scripts/lib/browsers.ts';
import { loadFolder } from '../../../scripts/lib/lesson-folders.ts';
import { Tally } from '../../../scripts/lib/tally.ts';
import { sample } from '../../../scripts/test/sample.ts';
import { messageOf } from '../../../src/base/lib/errors.ts';
import type { CoreV1Event, Lease, Pod } from '../../../src/kubernetes/api/generated/types.ts';
import { walkLesson } from '../../course/walk/walk-lesson.ts';
import { parseSnippets } from '../../fixtures/corpus/snippets.ts';
import { outputFolder, saveScreenshot } from '../../support/screenshot.ts';
import { openCluster, requireBuild, shell } from '../docs/cluster.ts';
import { attempt, inNamespace } from '../docs/follow.ts';

const allLessons = ['first-deployment', 'rolling-updates', 'services-and-dns', 'probes', 'requests-and-limits'];
const lessons = sample(
  allLessons,
  1,
  process.env.DRYDOCK_TEST_SEED ? Number(process.env.DRYDOCK_TEST_SEED) : undefined,
);
const scenario = parseSnippets(readFileSync(new URL('scenario.txt', import.meta.url), 'utf8'));
const loads = process.argv.length > 2 ? process.argv.slice(2).map(Number) : [0, 1, 4];
const tally = new Tally();
const outDir = process.env.E2E_DIST ?? 'dist';
requireBuild(outDir);
const port = Number(process.env.E2E_PORT ?? 0);
const server = await preview({ logLevel: 'error', build: { outDir }, preview: { port, host: '127.0.0.1' } });

const list = <T>(page: Page, path: string): Promise<T[]> =>
  page.evaluate(async (url) => (await (await window.drydock.fetch(url)).json()).items, path);

const sum = (numbers: (number | undefined)[]) => numbers.reduce((total: number, each) => total + (each ?? 0), 0);

async function raftTerm(page: Page): Promise<number> {
  const term = /"raftTerm":\s*(\d+)/.exec(await shell(page, 'etcdctl endpoint status -w json'))?.[1];
  if (!term) throw new Error('etcd does not report its term');
  return Number(term);
}

async function podOutcome(page: Page) {
  const pods = await list<Pod>(page, '/api/v1/pods');
  const events = await list<CoreV1Event>(page, '/api/v1/events');
  const statuses = pods.flatMap(({ status }) => [status?.initContainerStatuses ?? [], status?.containerStatuses ?? []]);
  return {
    restarts: sum(statuses.flat().map(({ restartCount }) => restartCount)),
    probeTimeouts: events
      .filter(({ reason, message }) => reason === 'Unhealthy' && /deadline exceeded|timed out/.test(message ?? ''))
      .map(({ involvedObject }) => involvedObject.name),
  };
}

async function controlPlaneOutcome(page: Page, firstTerm: number) {
  const leases = await list<Lease>(page, '/apis/coordination.k8s.io/v1/leases');
  const events = await list<CoreV1Event>(page, '/api/v1/events');
  return {
    etcdElections: (await raftTerm(page)) - firstTerm,
    leaseTransitions: sum(leases.map(({ spec }) => spec?.leaseTransitions)),
    nodesNotReady: events.filter(({ reason }) => reason === 'NodeNotReady').length,
  };
}

/** Records each verdict in the tally, and returns what must not depend on the load. */
async function runScenario(page: Page, label: string): Promise<object> {
  const firstTerm = await raftTerm(page);
  let pods = {};
  await inNamespace(page, 'busy', async () => {
    for (const snippet of scenario) {
      const wrong = await attempt(page, snippet);
      tally.record(!wrong, `${label}: ${wrong ?? snippet.title}`);
    }
    pods = await podOutcome(page);
  });
  return { ...pods, ...(await controlPlaneOutcome(page, firstTerm)) };
}

/** Each lesson reloads the page with a cluster of its own. */
async function takeLessons(page: Page, label: string): Promise<void> {
  await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  page.on('dialog', (dialog) => void dialog.accept());
  for (const id of lessons)
    await walkLesson(page, (await loadFolder(id)).lesson, { out: join(outputFolder, label.replaceAll(' ', '-')) }).then(
      () => tally.record(true, `${label}: ${id}`),
      (error) => tally.record(false, `${label}: ${id}: ${messageOf(error)}`),
    );
}

/** In a tab of the same browser, because Linux may schedule all threads of another session as one task. */
async function startLoops(browser: Browser, count: number): Promise<void> {
  const tab = await browser.newPage();
  await tab.evaluateHandle(async (length) => {
    const script = URL.createObjectURL(new Blob(['postMessage(0); for (;;);']));
    const loops = Array.from({ length }, () => new Worker(script));
    await Promise.all(loops.map((loop) => new Promise((resolve) => loop.addEventListener('message', resolve))));
    return loops;
  }, count);
}

async function run(loopsPerCore: number): Promise<string> {
  const label = `${loopsPerCore} per core`;
  const began = Date.now();
  const browser = await chromium.launch({ executablePath: chromiumPath, args: chromiumArgs });
  const page = await browser.newPage({
    baseURL: server.resolvedUrls?.local[0],
    viewport: { width: 1440, height: 900 },
  });
  try {
    await startLoops(browser, loopsPerCore * availableParallelism());
    await openCluster(page);
    const slowdowns = await page.evaluateHandle(() => {
      const { clock } = window.drydock.cluster!;
      const seen = [clock.slowdown];
      setInterval(() => seen.push(clock.slowdown), 1000);
      return seen;
    });
    const outcome = JSON.stringify(await runScenario(page, label));
    const seen = await slowdowns.jsonValue();
    await takeLessons(page, label);
    const share = Math.round((100 * seen.filter((each) => each > 1).length) / seen.length);
    const seconds = Math.round((Date.now() - began) / 1000);
    console.log(`     ${label}: ${seconds} s, ${share}% of them slowed, by at most ${Math.max(...seen)}: ${outcome}`);
    return outcome;
  } catch (error) {
    tally.record(false, `${label}: ${messageOf(error)}`);
    await saveScreenshot(page, label);
    return '';
  } finally {
    await browser.close();
  }
}

let reference: string | undefined;
for (const load of loads) {
  const outcome = await run(load);
  if (reference === undefined) reference = outcome;
  else tally.record(outcome === reference, `${load} per core has the outcome of ${loads[0]} per core`);
}
await server.close();
process.exitCode = tally.finish();
