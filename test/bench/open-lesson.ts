// npm run bench -- open-lesson [--rounds=3 --against=DIST]: the wait after a click on a lesson in Learn, in a page that
// is cached for offline use. Each round opens another lesson from the learner's own sandbox, and later returns to it.
//
// --against also measures another build. Run `npm run image` and `npm run build` first.

import { resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { loadFolder } from '../../scripts/lib/lesson-folders.ts';
import { wholeOption } from '../../scripts/lib/whole-option.ts';
import { openSite } from '../../src/cli/bridge/site/site.ts';
import type {} from '../../src/ui/app/automation.ts';
import { openBareBrowser } from './bare-browser.ts';
import { compareBuilds, type Figures } from './comparison.ts';

/** Lessons with manifests in start/, and without add-ons. */
const lessons = ['reconciliation', 'labels-and-selectors', 'rolling-updates', 'services-and-dns', 'probes'];
/** Ms for a cluster to come to rest. */
const restMs = 4000;

const { values } = parseArgs({ strict: false });
const rounds = wholeOption(process.argv, 'rounds', 3);
if (rounds > lessons.length) throw new Error(`--rounds: at most ${lessons.length}`);
const directories = values['against'] ? ['dist', String(values['against'])] : ['dist'];
const sites = await Promise.all(directories.map((each) => openSite({ directory: resolve(each), port: 0, routes: [] })));
const page = await openBareBrowser();

/** An evaluation fails if the page navigates meanwhile. */
async function until(test: () => boolean | Promise<boolean>): Promise<void> {
  const deadline = Date.now() + 600_000;
  while (!(await page.evaluate(test).catch(() => false))) {
    if (Date.now() > deadline) throw new Error(`timed out: ${test}`);
    await sleep(50);
  }
}

async function untilAtRest(): Promise<void> {
  await until(() => window.drydock.cluster?.processes().every(({ state }) => state === 'running') === true);
  await until(
    async () => (await window.drydock.kubectl('rollout status deploy/coredns -n kube-system')).exitCode === 0,
  );
  await sleep(restMs);
}

/** Clicks a lesson in Learn. Resolves with the seconds until each milestone, in this order. */
async function open(url: string, title: string, milestones: (() => boolean | Promise<boolean>)[]): Promise<number[]> {
  await page.goto(`${url}#lessons`);
  await untilAtRest();
  await until(() => document.querySelector('button > strong + .status') !== null);
  const startTime = Date.now();
  await page.evaluate((text) => {
    const heading = [...document.querySelectorAll<HTMLElement>('button > strong')].find(
      (it) => it.textContent === text,
    );
    if (!heading) throw new Error(`Learn does not list "${text}"`);
    heading.click();
  }, title);
  const seconds: number[] = [];
  for (const milestone of milestones) {
    await until(milestone);
    seconds.push((Date.now() - startTime) / 1000);
  }
  await untilAtRest();
  return seconds;
}

const showsText = () => document.querySelector('[data-pane=lesson]')?.textContent?.includes('Reset') === true;
const isPrepared = () => document.querySelector('[data-pane=lesson] .preparing') === null;
const serves = async () => (await window.drydock.fetch('/api/v1/namespaces/default')).ok;
const controllersRun = () =>
  (window.drydock.cluster?.trace.events({ gates: ['dequeue'] }) ?? []).some(({ component }) =>
    component.startsWith('kube-controller-manager'),
  );

async function measure(url: string, id: string): Promise<Figures> {
  const { title } = (await loadFolder(id)).lesson;
  const [text = 0, prepared = 0] = await open(url, title, [showsText, isPrepared]);
  const [, served = 0, reconciling = 0] = await open(url, title, [showsText, serves, controllersRun]);
  return {
    'a new lesson: its text is shown': text,
    'a new lesson: its start state is applied': prepared,
    'a return: the API server responds': served,
    'a return: the controllers run': reconciling,
  };
}

try {
  for (const { url } of sites) {
    await page.goto(url);
    await until(async () => !!navigator.serviceWorker.controller && !!(await caches.match('images/index.json')));
  }
  const builds = sites.map(({ url }) => {
    const remaining = [...lessons];
    return () => measure(url, remaining.shift() ?? '');
  });
  await compareBuilds(builds, rounds);
} finally {
  await page.close();
  for (const site of sites) await site.close();
}
