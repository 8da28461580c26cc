// The `download` section of e2e.ts: what a first visit transfers until the example's pods are Ready, and until the
// site works offline. The server is a static host with gzip, and all responses share one throttled link.

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { poll } from '../../src/base/lib/testing/poll.ts';
import type {} from '../../src/ui/app/automation.ts';
import { type Fault, startStaticHost } from '../support/static-host.ts';
import { type BareBrowser, openBareBrowser } from './bare-browser.ts';
import { compareBuilds } from './comparison.ts';

const megabitsPerSecond = 20;
/** Files with fewer bytes are summed in one row. */
const smallFile = 150_000;
/** A browser is busy with its own start for this long after it accepts commands. */
const browserStartMs = 3000;
const chunkBytes = 16 << 10;

/** One response. `bytes` counts its body as sent so far. */
export interface Transfer {
  file: string;
  bytes: number;
  /** The `performance.now()` of the request and of the latest byte. */
  start: number;
  end: number;
}

/** Compresses each file once. A real host's CPU is not the visitor's. */
function cachingCompressed(): Fault {
  const cache = new Map<string, { chunks: Uint8Array[]; headers: Headers }>();
  return async (request, next) => {
    let cached = cache.get(request.url);
    if (!cached || request.headers.has('if-none-match')) {
      const response = await next(request);
      if (response.status !== 200 || !response.headers.has('content-encoding')) return response;
      const bytes = new Uint8Array(await response.arrayBuffer());
      const chunks: Uint8Array[] = [];
      for (let at = 0; at < bytes.length; at += chunkBytes) chunks.push(bytes.subarray(at, at + chunkBytes));
      cached = { chunks, headers: response.headers };
      cache.set(request.url, cached);
    }
    const { chunks, headers } = cached;
    const body = new ReadableStream({
      start(controller) {
        for (const chunk of chunks) controller.enqueue(chunk);
        controller.close();
      },
    });
    return new Response(body, { headers });
  };
}

export function serveThrottled(directory: string, transfers: Transfer[]) {
  let linkFreeAt = 0;
  const throttled: Fault = async (request, next) => {
    const start = performance.now();
    request.headers.set('accept-encoding', 'gzip');
    const { body, status, headers } = await next(request);
    const file = new URL(request.url).pathname + (status === 206 ? ' (ranges)' : '');
    const transfer = { file, bytes: 0, start, end: start };
    if (body) transfers.push(transfer);
    const throttle = new TransformStream<Uint8Array, Uint8Array>({
      async transform(chunk, controller) {
        linkFreeAt = Math.max(linkFreeAt, performance.now()) + (8 * chunk.length) / (1000 * megabitsPerSecond);
        await sleep(Math.max(0, linkFreeAt - performance.now()));
        transfer.bytes += chunk.length;
        transfer.end = performance.now();
        controller.enqueue(chunk);
      },
    });
    return new Response(body?.pipeThrough(throttle), { status, headers });
  };
  return startStaticHost(directory, [throttled, cachingCompressed()], { compress: true });
}

const sum = (list: Transfer[]) => list.reduce((total, { bytes }) => total + bytes, 0);

export function print(title: string, transfers: Transfer[]): void {
  const seconds = (time: number) => ((time - (transfers[0]?.start ?? 0)) / 1000).toFixed(1).padStart(4);
  const period = (list: Transfer[]) =>
    `${seconds(Math.min(...list.map(({ start }) => start)))} to ${seconds(Math.max(...list.map(({ end }) => end)))} s`;
  const row = (name: string, list: Transfer[]) =>
    console.log(
      `${(sum(list) / 1e6).toFixed(2).padStart(7)} MB ${String(list.length).padStart(4)} x  ${period(list)}  ${name}`,
    );
  const byFile = [...new Set(transfers.map(({ file }) => file))]
    .map((file) => ({ file, list: transfers.filter((each) => each.file === file) }))
    .sort((a, b) => sum(b.list) - sum(a.list));
  const small: Transfer[] = [];
  console.log(`\n${title}`);
  for (const { file, list } of byFile) {
    if (sum(list) >= smallFile || file.endsWith('(ranges)')) row(file, list);
    else small.push(...list);
  }
  row('smaller files', small);
  row('total', transfers);
}

const until = (what: string, test: () => Promise<boolean>) =>
  poll(async () => (await test()) || Promise.reject(new Error(`timed out: ${what}`)), {
    timeout: 300_000,
    interval: 250,
  });

/** Opens the page, and applies the example as soon as it can. Resolves when its pods are Ready. */
async function runExample(page: BareBrowser, url: string): Promise<void> {
  await page.goto(url);
  await page.waitFor(() => 'drydock' in window);
  for (const line of ['apply -f web.yaml', 'rollout status deployment web --timeout=60s'])
    await until(line, async () => (await page.evaluate((text) => window.drydock.kubectl(text), line)).exitCode === 0);
}

/** Times first visits to two builds. */
export async function compareFirstVisits(directories: string[], rounds: number): Promise<void> {
  const servers = await Promise.all(directories.map((directory) => serveThrottled(directory, [])));
  const builds = servers.map(({ url }) => async () => {
    const page = await openBareBrowser();
    try {
      await sleep(browserStartMs);
      const cpuBefore = page.usage().cpu;
      const startTime = Date.now();
      await runExample(page, url);
      const seconds = (Date.now() - startTime) / 1000;
      return { "until the example's pods are Ready": seconds, 'CPU time of the browser': page.usage().cpu - cpuBefore };
    } finally {
      await page.close();
    }
  });
  try {
    // The servers compress their files.
    for (const warmUp of builds) await warmUp();
    await compareBuilds(builds, rounds);
  } finally {
    for (const server of servers) await server.stop();
  }
}

export async function measureFirstVisit(directory: string): Promise<void> {
  const transfers: Transfer[] = [];
  const server = await serveThrottled(directory, transfers);
  const page = await openBareBrowser();
  const startTime = Date.now();
  const elapsed = () => (Date.now() - startTime) / 1000;
  try {
    await runExample(page, server.url);
    const transferTime = (8 * sum(transfers)) / (1e6 * megabitsPerSecond);
    print(
      `first visit at ${megabitsPerSecond} Mbit/s: example Ready after ${elapsed().toFixed(1)} s, ` +
        `${(elapsed() / transferTime).toFixed(2)} times the transfer time of ${transferTime.toFixed(1)} s (aims: 2 times, 15 MB)`,
      transfers,
    );
    await until('offline cache', () =>
      page.evaluate(() => document.querySelector('header')?.textContent.includes('Saved for offline use') ?? false),
    );
    print(`available offline after ${elapsed().toFixed(1)} s and ${transfers.length} downloads (aim 300)`, transfers);
    console.log(`${readdirSync(join(directory, 'assets')).length} files in assets/ (aim 400)`);
  } finally {
    await page.close();
    await server.stop();
  }
}
