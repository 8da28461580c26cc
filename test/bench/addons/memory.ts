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

export const memory: Section = async (page) => {
  const off = await idleUsage(page);
  await run(page, 'addons enable gateway-api knative-serving');
  const on = await idleUsage(page);
  return [
    {
      name: "Add-ons idle / disabled, the page's process",
      unit: 'MiB',
      baseline: off.page,
      measured: on.page,
      aim: 1.1,
    },
    { name: 'Add-ons idle / disabled, whole browser', unit: 'MiB', baseline: off.total, measured: on.total, aim: 1.1 },
    { name: 'Add-ons idle / disabled, CPU', unit: '% of a core', baseline: off.cpu, measured: on.cpu },
  ];
};
