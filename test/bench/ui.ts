// npm run bench -- ui: UI performance with a busy cluster, in Chromium. Printed, never asserted.
//
//   npm run bench -- ui [--seconds=8 --revisions=100000]
//   npm run bench -- ui views [--seconds=8 --cores=N]    compares the views (from dist/: `npm run build` first)
//   npm run bench -- ui editor [--against=OLDER_DIST --dist=dist --rounds=3]    measures typing
//
// The cluster view is measured on the fake cluster (src/ui/testing), to isolate the page's work. Rewinding and
// diagnoses use a real cluster with hollow nodes. Main-thread time is CPU time, so other processes do not affect it.

import { mkdtempSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { type BrowserContext, chromium, type Page } from '@playwright/test';
import { build, preview } from 'vite';
import { chromiumArgs, chromiumPath } from '../../scripts/lib/browsers.ts';
import { wholeOption } from '../../scripts/lib/whole-option.ts';
import type { TraceEvent } from '../../src/base/trace/event.ts';
import { History } from '../../src/base/trace/history.ts';
import { TraceLog } from '../../src/base/trace/log.ts';
import { defaultClusterConfig } from '../../src/cluster/config/config.ts';
import type {} from '../../src/ui/app/automation.ts';
import { storeConfig } from '../e2e/learner-database.ts';
import { median } from './median.ts';
import { compareTyping } from './ui-editor.ts';
import { compareViews } from './ui-views.ts';

const seconds = wholeOption(process.argv, 'seconds', 8);
const writes = wholeOption(process.argv, 'revisions', 100_000);
/** Printed at once: what comes later may take long on a busy machine. */
const note = (what: string, figure: string, aim: string) => console.log(`${what}: ${figure} (aim: ${aim})`);

/** CPU seconds of the page's main thread so far. */
async function mainThread(page: Page): Promise<() => Promise<number>> {
  const session = await page.context().newCDPSession(page);
  await session.send('Performance.enable', { timeDomain: 'threadTicks' });
  return async () => {
    const { metrics } = await session.send('Performance.getMetrics');
    return metrics.find(({ name }) => name === 'TaskDuration')?.value ?? Number.NaN;
  };
}

/** Measures the frame rate and the longest frame interval, in ms. */
const frames = (page: Page, milliseconds: number) =>
  page.evaluate(
    (length) =>
      new Promise<{ rate: number; longest: number }>((resolve) => {
        const startTime = performance.now();
        let [last, count, longest] = [startTime, 0, 0];
        const frame = (now: number) => {
          longest = Math.max(longest, now - last);
          last = now;
          count++;
          if (now - startTime < length) requestAnimationFrame(frame);
          else resolve({ rate: (count * 1000) / (now - startTime), longest });
        };
        requestAnimationFrame(frame);
      }),
    milliseconds,
  );

async function picture(browser: BrowserContext, url: string, pods: number): Promise<void> {
  const page = await browser.newPage();
  await page.goto(`${url}src/ui/testing/index.html?pods=${pods}&rolling=20`);
  await page
    .locator('.square')
    .nth(pods - 10)
    .waitFor();
  const spent = await mainThread(page);
  await page.waitForTimeout(2000);
  const before = await spent();
  const startTime = Date.now();
  const { rate, longest } = await frames(page, seconds * 1000);
  const share = (await spent()) - before;
  const per = (share * 1000) / ((Date.now() - startTime) / 1000);
  note(
    `picture, ${pods} pods, 20 replaced a second: frames`,
    `${rate.toFixed(0)} a second, longest ${longest.toFixed(0)} ms`,
    pods > 500 ? 'usable' : '60 a second',
  );
  // The frame budget is 16.7 ms. With less work than that, the page drops no frames.
  note(
    `picture, ${pods} pods, 20 replaced a second: main thread`,
    `${per.toFixed(0)} ms a second, ${(per / rate).toFixed(1)} ms a frame`,
    'under 1000 ms a second',
  );
  const clicks: number[] = [];
  for (let i = 0; i < 5; i++) {
    clicks.push(
      await page.evaluate(
        (nth) =>
          new Promise<number>((resolve) => {
            const from = performance.now();
            document.querySelectorAll<HTMLElement>('.square')[nth * 7]?.click();
            requestAnimationFrame(() => requestAnimationFrame(() => resolve(performance.now() - from)));
          }),
        i,
      ),
    );
    await page.waitForTimeout(300);
  }
  note(`picture, ${pods} pods: click on a pod -> drawn`, `${median(clicks).toFixed(0)} ms`, '100 ms');
  await page.close();
}

const manifest = `apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 20
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: nginx}]}
---
apiVersion: v1
kind: Pod
metadata: {name: big}
spec: {containers: [{name: big, image: nginx, resources: {requests: {cpu: "64"}}}]}
`;
/** What really happened: the events of the measured cluster. */
let sample: readonly TraceEvent[] = [];

/** A real in-page cluster with a long revision history. */
async function answers(browser: BrowserContext, url: string): Promise<void> {
  const page = await browser.newPage();
  const worker = { role: 'worker' as const, runtime: 'hollow' as const };
  const config = { ...defaultClusterConfig, nodes: [{ role: 'control-plane' }, worker, worker] };
  await storeConfig(page, config, url);
  await page.goto(url);
  await page.waitForFunction(() => 'drydock' in window);
  await page.evaluate(() => window.drydock.ready);
  await page.getByText(/^\d+ nodes ready/).waitFor({ timeout: 120_000 });
  const revisions = await page.evaluate(
    async ([text, count]) => {
      const { drydock } = window;
      window.drydock.files.write('bench.yaml', text);
      await drydock.kubectl('apply -f bench.yaml');
      const side = 50;
      for (let i = 0; i < side; i++) await drydock.kubectl(`create configmap busy-${i}`);
      const patch = (i: number) =>
        drydock.fetch(`/api/v1/namespaces/default/configmaps/busy-${i % side}`, {
          method: 'PATCH',
          headers: { 'content-type': 'application/merge-patch+json' },
          body: JSON.stringify({ data: { turn: String(i) } }),
        });
      for (let i = 0; i < count; i += side) await Promise.all(Array.from({ length: side }, (_, j) => patch(i + j)));
      const busy = await (await drydock.fetch('/api/v1/namespaces/default/configmaps/busy-0')).json();
      return Number((busy as { metadata: { resourceVersion: string } }).metadata.resourceVersion);
    },
    [manifest, writes] as const,
  );

  // Uses the live view: a rewound one offers no fix, and not always a diagnosis.
  await page.locator('.pod[title^="big"], .square[title^="big"]').waitFor();
  const sentences = await page.evaluate(async () => {
    const times: number[] = [];
    const explanation = () => document.querySelector('.frame section[aria-label="Why"] p');
    const until = async (done: () => boolean) => {
      const from = performance.now();
      while (!done() && performance.now() - from < 5000) await new Promise((resolve) => requestAnimationFrame(resolve));
      return performance.now() - from;
    };
    for (let i = 0; i < 9; i++) {
      [...document.querySelectorAll<HTMLElement>('.pod, .square')]
        .find(({ title }) => title.startsWith('big'))
        ?.click();
      times.push(await until(() => explanation() !== null));
      document.querySelector<HTMLElement>('[aria-label="Close the inspector"]')?.click();
      await until(() => explanation() === null);
    }
    // the first one loads the explanations
    return times.slice(1);
  });
  note(
    'click on a stuck pod -> the sentence that says why',
    median(sentences) < 5000 ? `${median(sentences).toFixed(0)} ms` : 'not seen',
    'under 100 ms',
  );

  const label = await page
    .getByText(/^revision \d+/)
    .first()
    .elementHandle();
  const track = page.getByRole('slider', { name: 'Point in time' });
  const jumps: { ms: number; revision: number }[] = [];
  // Scrubs back and forth over the whole track.
  for (const share of [0.5, 0.1, 0.9, 0.3, 0.7, 0.2, 0.8, 0.4, 0.6]) {
    const shown = page.evaluate(async (of) => {
      const before = of?.textContent;
      await new Promise((resolve) => addEventListener('pointerdown', resolve, { once: true, capture: true }));
      const from = performance.now();
      const isThere = () => of?.textContent !== before && document.querySelector('.scrubber.past');
      while (!isThere() && performance.now() - from < 5000)
        await new Promise((resolve) => requestAnimationFrame(resolve));
      return { ms: performance.now() - from, revision: Number(of?.textContent?.replace(/\D/g, '')) };
    }, label);
    const { x = 0, y = 0, width = 0, height = 0 } = (await track.boundingBox()) ?? {};
    const [jump] = await Promise.all([shown, page.mouse.click(x + share * width, y + height / 2)]);
    jumps.push(jump);
  }
  const [times, seen] = [jumps.map(({ ms }) => ms), jumps.map(({ revision }) => revision)];
  note(
    `a past moment shown, of ${revisions} revisions (asked between ${Math.min(...seen)} and ${Math.max(...seen)})`,
    `${median(times).toFixed(0)} ms, at most ${Math.max(...times).toFixed(0)}`,
    'under 300 ms',
  );
  sample = await page.evaluate(() => window.drydock.cluster?.trace.events() ?? []);
  await page.close();
}

/** Memory of the log and the history index after an hour at 100 events per second. */
function memory(): void {
  setFlagsFromString('--expose_gc');
  const collect = runInNewContext('gc') as () => void;
  const held = () => {
    collect();
    return process.memoryUsage().heapUsed / 2 ** 20;
  };
  const texts = sample.map((event) => JSON.stringify(event));
  const before = held();
  const log = new TraceLog();
  const history = new History();
  log.subscribe((events) => history.recordCommits(events));
  const perSecond = 100;
  let revision = 1;
  for (let n = 0; n < 3600 * perSecond; n += perSecond) {
    const batch = Array.from({ length: perSecond }, (_, i) => {
      const event = JSON.parse(texts[(n + i) % texts.length] as string) as TraceEvent;
      // Each round gets its own times, spans and revisions.
      const counter = Math.floor((n + i) / texts.length).toString(16);
      event.time = ((n + i) * 1000) / perSecond;
      event.spanId = counter + event.spanId;
      if (event.parentSpanId) event.parentSpanId = counter + event.parentSpanId;
      if (event.gate === 'committed' && event.subject) event.subject.resourceVersion = String(revision++);
      return event;
    });
    log.append(batch);
  }
  const figure = `${(held() - before).toFixed(0)} MiB`;
  note(
    `trace of an hour: ${log.events().length} of ${3600 * perSecond} events, ${revision} revisions`,
    figure,
    'under 150 MiB',
  );
  if (!history.newest) throw new Error('the index of the past is empty');
}

if (process.argv.includes('views')) {
  await compareViews(seconds, wholeOption(process.argv, 'cores', availableParallelism()));
  process.exit(0);
}

if (process.argv.includes('editor')) {
  const path = (name: string) => process.argv.find((each) => each.startsWith(`--${name}=`))?.slice(name.length + 3);
  await compareTyping(path('dist') ?? 'dist', path('against'), wholeOption(process.argv, 'rounds', 3));
  process.exit(0);
}

const folder = mkdtempSync(join(tmpdir(), 'drydock-bench-'));
const outDir = join(folder, 'dist');
await build({
  logLevel: 'error',
  build: { outDir, rolldownOptions: { input: ['index.html', 'src/ui/testing/index.html'] } },
});
const server = await preview({ logLevel: 'error', build: { outDir }, preview: { port: 0, host: '127.0.0.1' } });
const url = server.resolvedUrls?.local[0] as string;
const launched = await chromium.launch({ executablePath: chromiumPath, args: chromiumArgs });
const browser = await launched.newContext({ viewport: { width: 1440, height: 900 } });
try {
  await picture(browser, url, 500);
  await picture(browser, url, 1000);
  await answers(browser, url);
  memory();
} finally {
  await launched.close();
  await server.close();
  rmSync(folder, { recursive: true, force: true });
}
