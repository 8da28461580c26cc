// npm run bench -- files [--rounds=5]: page load with 5,000 files and 100 MB against a new sandbox, from dist/.
// The two sandboxes are on two origins in one browser, and are loaded in turn.

import { setTimeout as sleep } from 'node:timers/promises';
import { preview } from 'vite';
import { wholeOption } from '../../scripts/lib/whole-option.ts';
import type {} from '../../src/ui/app/automation.ts';
import { openBareBrowser } from './bare-browser.ts';
import { median } from './median.ts';

const rounds = wholeOption(process.argv, 'rounds', 5);
const fileCount = 5000;
const milestones = { shown: 'editor and files usable', api: 'first kubectl response' };

const serve = () => preview({ logLevel: 'error', preview: { port: 0, host: '127.0.0.1' } });
const servers = [await serve(), await serve()];
const [emptyUrl, fullUrl] = servers.map((server) => server.resolvedUrls!.local[0]) as [string, string];
const page = await openBareBrowser();

/** Times are in ms since the navigation began. */
async function load(url: string) {
  await page.goto('about:blank');
  await sleep(2000);
  await page.goto(url);
  await page.waitFor(() => 'drydock' in window);
  return page.evaluate(async () => {
    await window.drydock.files.ready;
    const shown = performance.now();
    await window.drydock.ready;
    while ((await window.drydock.kubectl('get nodes')).exitCode !== 0)
      await new Promise((done) => setTimeout(done, 50));
    return { shown, api: performance.now(), files: window.drydock.files.list().length };
  });
}

/** Runs in the page. The text is random, because the browser compresses what it stores. */
async function fill(count: number): Promise<void> {
  for (let file = 0; file < count; file++) {
    const bytes = crypto.getRandomValues(new Uint8Array(100e6 / count)).map((byte) => 48 + (byte & 63));
    window.drydock.files.write(`data/${file % 50}/${file}.txt`, new TextDecoder().decode(bytes));
  }
  const { name } = (await indexedDB.databases()).find((database) => database.name?.match(/^drydock-data.*\/files$/))!;
  const resultOf = <T>(request: IDBRequest<T>) =>
    new Promise<T>((resolve) => request.addEventListener('success', () => resolve(request.result)));
  const database = await resultOf(indexedDB.open(name!));
  for (let attempt = 0; attempt < 60; attempt++) {
    await new Promise((done) => setTimeout(done, 1000));
    if ((await resultOf(database.transaction('entries').objectStore('entries').count())) >= count) return;
  }
  throw new Error('the files were not stored');
}

try {
  await load(emptyUrl);
  await load(fullUrl);
  await page.evaluate(fill, fileCount);
  // The page packs small files in the background.
  await sleep(5000);
  const pairs = [];
  for (let round = 0; round < rounds; round++) pairs.push({ empty: await load(emptyUrl), full: await load(fullUrl) });
  if (pairs.some(({ full }) => full.files < fileCount)) throw new Error(`files are missing: ${JSON.stringify(pairs)}`);
  for (const key of ['shown', 'api'] as const) {
    const empty = median(pairs.map((pair) => pair.empty[key]));
    const full = median(pairs.map((pair) => pair.full[key]));
    const ratio = (full / empty).toFixed(2);
    console.log(
      `${milestones[key]}: ${empty.toFixed(0)} ms empty, ${full.toFixed(0)} ms full, ratio ${ratio} (aim: 1.2)`,
    );
  }
} finally {
  await page.close();
  for (const server of servers) await server.close();
}
