// Typing in a 2,000-line manifest: keystroke latency, and the time from the last key to an error's underline.
// Two builds are measured in turn, each in a new page with hollow nodes.

import { once } from 'node:events';
import { type Browser, chromium, errors, type Page } from '@playwright/test';
import { chromiumArgs, chromiumPath } from '../../scripts/lib/browsers.ts';
import { defaultClusterConfig } from '../../src/cluster/config/config.ts';
import type {} from '../../src/ui/app/automation.ts';
import { storeConfig } from '../e2e/learner-database.ts';
import { serve } from '../suites/editor/serve.ts';
import { median } from './median.ts';

const application = (name: string) => `apiVersion: apps/v1
kind: Deployment
metadata:
  name: ${name}
spec:
  selector:
    matchLabels:
      app: ${name}
  template:
    metadata:
      labels:
        app: ${name}
    spec:
      containers:
      - name: web
        image: nginx:1.27
---
apiVersion: v1
kind: Service
spec:
  selector: {app: ${name}}
  ports:
  - port: 80
metadata:
  name: ${name}`;
const manifest = Array.from({ length: 77 }, (_, i) => application(`web-${i}`)).join('\n---\n');

/** In ms. The longer gaps let analysis start, so that some keys arrive during it. */
const gaps = [90, 110, 80, 230, 100, 120, 270, 90, 100, 550];
const mark = '.squiggly-error';

/** From the key event's creation, which includes waiting for the main thread, to the end of the next frame. */
async function keyLatencies(page: Page): Promise<number[]> {
  const times = await page.evaluateHandle(() => {
    const found: number[] = [];
    addEventListener(
      'keydown',
      ({ timeStamp }) => requestAnimationFrame(() => setTimeout(() => found.push(performance.now() - timeStamp))),
      true,
    );
    return found;
  });
  for (const key of ['1', '2', '3', 'Backspace', 'Backspace', 'Backspace'])
    for (const gap of gaps) await Promise.all([page.keyboard.press(key), page.waitForTimeout(gap)]);
  return times.jsonValue();
}

/** Types a mistake at the end of a line and removes it. NaN if the build does not mark it. */
async function timeToMark(page: Page, key: string, timeout: number): Promise<number> {
  const pressed = await page.evaluateHandle(() => {
    const last = { time: 0 };
    addEventListener('keydown', ({ timeStamp }) => Object.assign(last, { time: timeStamp }), {
      capture: true,
      once: true,
    });
    return last;
  });
  await page.keyboard.press(key);
  try {
    const elapsed = await page.waitForFunction(
      ([selector, { time }]) => document.querySelector(selector) && performance.now() - time,
      [mark, pressed] as const,
      { timeout },
    );
    return Number(await elapsed.jsonValue());
  } catch (error) {
    if (error instanceof errors.TimeoutError) return Number.NaN;
    throw error;
  } finally {
    for (const each of ['Backspace', 'Escape']) await page.keyboard.press(each);
    await page.locator(mark).first().waitFor({ state: 'detached' });
    await page.waitForTimeout(1000);
  }
}

async function measure(browser: Browser, dist: string) {
  const { url, server } = await serve(dist, 4792);
  const page = await browser.newPage({ viewport: { width: 1440, height: 900 }, serviceWorkers: 'block' });
  try {
    page.setDefaultTimeout(120_000);
    const config = {
      ...defaultClusterConfig,
      nodes: [{ role: 'control-plane' }, { role: 'worker', runtime: 'hollow' }],
    };
    await storeConfig(page, config, url);
    await page.goto(url);
    await page.getByText(/^\d+ nodes? ready/).waitFor();
    await page.evaluate((text) => window.drydock.files.write('bench.yaml', text), manifest);
    await page.getByLabel('YAML editor').first().focus();
    await page.locator('.view-line', { hasText: 'kind:' }).first().click();
    const end = process.platform === 'darwin' ? 'Meta+ArrowDown' : 'Control+End';
    for (const key of [end, 'ArrowUp', 'ArrowUp', 'End']) await page.keyboard.press(key);
    if (Number.isNaN(await timeToMark(page, 'x', 60_000))) throw new Error(`${dist} marks no schema error`);
    await page.waitForTimeout(3000);
    const schema = await timeToMark(page, 'y', 10_000);
    await page.keyboard.press(end);
    const dryRun = await timeToMark(page, '_', 5000);
    return { schema, dryRun, keys: await keyLatencies(page) };
  } finally {
    await page.close();
    if (server.kill()) await once(server, 'exit');
  }
}

type Round = Awaited<ReturnType<typeof measure>>;

function keyPercentile(rounds: Round[], share: number): number {
  const sorted = rounds.flatMap(({ keys }) => keys).sort((a, b) => a - b);
  return sorted[Math.floor(sorted.length * share)] ?? Number.NaN;
}

const figures: Record<string, (rounds: Round[]) => number> = {
  'keystroke latency, median (aim: at most 1.2x)': (rounds) => keyPercentile(rounds, 0.5),
  'keystroke latency, 95th percentile': (rounds) => keyPercentile(rounds, 0.95),
  'last key to mark, wrong type (schema)': (rounds) => median(rounds.map(({ schema }) => schema)),
  'last key to mark, invalid name (dry run)': (rounds) => median(rounds.map(({ dryRun }) => dryRun)),
};

export async function compareTyping(dist: string, against: string | undefined, rounds: number): Promise<void> {
  const builds = [dist, ...(against ? [against] : [])].map((path) => ({ path, results: [] as Round[] }));
  const browser = await chromium.launch({ executablePath: chromiumPath, args: chromiumArgs });
  try {
    for (let round = 0; round < rounds; round++)
      for (const { path, results } of round % 2 ? builds.toReversed() : builds)
        results.push(await measure(browser, path));
  } finally {
    await browser.close();
  }
  for (const [name, figure] of Object.entries(figures)) {
    const times = builds.map(({ results }) => figure(results));
    const [own, other] = times;
    const texts = times.map((time) => (Number.isNaN(time) ? 'not marked' : `${time.toFixed(1)} ms`));
    console.log(`${name}: ${texts.join(' against ')}${own && other ? ` (${(own / other).toFixed(2)}x)` : ''}`);
  }
}
