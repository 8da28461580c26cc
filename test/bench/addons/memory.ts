// Memory and CPU of an idle page, before and after enabling Gateway API and Knative Serving.

import { setTimeout as sleep } from 'node:timers/promises';
import type { BareBrowser } from '../bare-browser.ts';
import type { Usage } from '../browser-usage.ts';
import { median, run, type Section } from './section.ts';

/** Lets the page finish its offline cache and collect garbage. */
const settleMs = 60_000;

async function idleUsage(browser: BareBrowser) {
  await sleep(settleMs);
  const start = { time: performance.now(), cpu: browser.usage().cpu };
  const samples: Usage[] = [];
  while (samples.length < 5) {
    await sleep(4000);
    samples.push(browser.usage());
  }
  const seconds = (performance.now() - start.time) / 1000;
  return {
    page: median(samples.map(({ page }) => page)),
    total: median(samples.map(({ memory }) => memory)),
    cpu: (100 * (browser.usage().cpu - start.cpu)) / seconds,
  };
}

/** Measures the idle page before and after `change`. */
export async function compareIdleUsage(page: BareBrowser, name: string, aim: number, change: () => Promise<unknown>) {
  const before = await idleUsage(page);
  await change();
  const after = await idleUsage(page);
  return [
    { name: `${name}, the page's process`, unit: 'MiB', baseline: before.page, measured: after.page, aim },
    { name: `${name}, whole browser`, unit: 'MiB', baseline: before.total, measured: after.total },
    { name: `${name}, CPU`, unit: '% of a core', baseline: before.cpu, measured: after.cpu },
  ];
}

export const memory: Section = (page) =>
  compareIdleUsage(page, 'Add-ons idle / disabled', 1.1, () => run(page, 'addons enable gateway-api knative-serving'));
