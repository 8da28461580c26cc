// npm run bench -- figures [DIRECTORY]: what the first live figure downloads, and the memory of one figure, six figures
// and the full page. Each runs its example.

import { setTimeout as sleep } from 'node:timers/promises';
import { type BareBrowser, openBareBrowser } from './bare-browser.ts';
import { print, serveThrottled, type Transfer } from './first-visit.ts';

/** Long enough for the garbage of the start to be collected. */
const settleMs = 30_000;
const transfers: Transfer[] = [];
const server = await serveThrottled(process.argv[2] ?? 'dist', transfers);

async function measure(name: string, page: BareBrowser): Promise<void> {
  await sleep(settleMs);
  console.log(`${name}: ${page.usage().page.toFixed(0)} MiB private to the page's process`);
}

async function addFigures(page: BareBrowser, views: string[]): Promise<void> {
  await page.evaluate((ids) => {
    for (const id of ids)
      document.body.insertAdjacentHTML(
        'beforeend',
        `<iframe src="/?figure&show=${id}" width="460" height="420"></iframe>`,
      );
  }, views);
  await page.waitFor(() =>
    [...document.querySelectorAll('iframe')].every((frame) =>
      frame.contentDocument?.querySelector('main[aria-busy=false]'),
    ),
  );
}

const notes = await openBareBrowser();
// Any blank document of the site will do.
await notes.goto(`${server.url}notes`);
await notes.waitFor(() => document.readyState === 'complete');
await addFigures(notes, ['raft']);
await measure('one figure', notes);
print('downloads of the first figure (aim: 2 MB)', transfers);
await addFigures(notes, ['cluster', 'objects', 'sequence', 'scheduling', 'keys']);
await measure('six figures', notes);
await notes.evaluate(() => document.body.style.setProperty('margin-top', '200vh'));
await sleep(2000);
console.log(`off screen: ${(await notes.mainThreadTime(() => sleep(10_000))).toFixed(0)} ms of CPU in 10 s`);
await notes.close();

const full = await openBareBrowser();
await full.goto(server.url ?? '');
for (const line of ['apply -f web.yaml', 'rollout status deployment web']) {
  const run = () => full.evaluate(async (text) => (await window.drydock.kubectl(text)).exitCode, line);
  while (await run().catch(() => 1)) await sleep(500);
}
await measure('full page', full);
await full.close();
await server.stop();
