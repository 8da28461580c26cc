// npm run bench -- backup [--browser=firefox --sandboxes=10 --megabytes=500 --directory=dist --port=4178]: the time and
// peak memory of a backup, and of restoring it into an empty profile. Each runs in a new browser, with hollow nodes.
// --profile=FOLDER keeps the filled profile for later runs with the same browser and port.

import { existsSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import type { Page } from 'puppeteer-core';
import { copyTree } from '../../scripts/lib/copy.mjs';
import { wholeOption } from '../../scripts/lib/whole-option.ts';
import { backUp, restore } from '../compatibility/upgrade/backup.ts';
import { browsing, serving } from '../compatibility/upgrade/processes.ts';
import { click, expect, openTab, phone, shell, showSandboxes, textsOf } from '../compatibility/upgrade/tab.ts';
import { writeWork } from '../compatibility/upgrade/work.ts';
import { totalUsage } from './browser-usage.ts';

const { browser: name = 'chromium', directory = 'dist', profile: profilePath } = parseArgs({ strict: false }).values;
const sandboxes = wholeOption(process.argv, 'sandboxes', 10);
const megabytes = wholeOption(process.argv, 'megabytes', 500);
const port = wholeOption(process.argv, 'port', 4178);

/** Half of each sandbox is in editor files and half in a volume. The bytes are random, so they do not compress. */
async function fill(page: Page): Promise<void> {
  const half = Math.ceil(megabytes / sandboxes / 2);
  await writeWork(page, 'bench');
  await shell(page, `for i in $(seq ${half}); do head -c 1000000 /dev/urandom > $i.bin; done`);
  await shell(page, `kubectl exec db -- sh -c 'dd if=/dev/urandom of=/db/random bs=1000000 count=${half} && sync'`);
  await showSandboxes(page);
  for (let count = 2; count <= sandboxes; count++) {
    await click(page, 'Duplicate');
    await expect.poll(() => textsOf(page, 'dialog[open] li strong')).toHaveLength(count);
  }
}

const measure = (label: string, profile: string, url: string, work: (page: Page) => Promise<string>) =>
  browsing(String(name), profile, async (browser) => {
    const page = await openTab(browser, url, phone);
    await shell(page, 'kubectl get nodes');
    await sleep(5000);
    const sample = () => totalUsage(browser.process()!.pid!);
    const before = sample();
    const samples = [before];
    const timer = setInterval(() => samples.push(sample()), 500);
    const began = performance.now();
    const result = await work(page).finally(() => clearInterval(timer));
    const seconds = (performance.now() - began) / 1000;
    const after = sample();
    const growth = (key: 'page' | 'memory') =>
      `${before[key].toFixed(0)} MiB, peak ${Math.max(after[key], ...samples.map((each) => each[key])).toFixed(0)}`;
    console.log(
      `${label}: ${seconds.toFixed(1)} s, CPU ${(after.cpu - before.cpu).toFixed(1)} s, load ${loadavg()[0]}`,
    );
    console.log(`  largest process ${growth('page')}; whole browser ${growth('memory')}`);
    return result;
  });

const scratch = mkdtempSync(join(tmpdir(), 'drydock-bench-'));
process.on('exit', () => rmSync(scratch, { recursive: true, force: true }));
const [source, target] = [join(scratch, 'source'), join(scratch, 'target')];
await serving({ build: String(directory), port, profile: scratch }, async (url) => {
  const filled = String(profilePath ?? join(scratch, 'filled'));
  if (!existsSync(filled)) await browsing(String(name), filled, async (browser) => fill(await openTab(browser, url)));
  // The lock is a dangling link.
  copyTree(filled, source, existsSync);
  const file = await measure('Back up', source, url, (page) => backUp(page, source));
  console.log(`  ${(statSync(file).size / 1e6).toFixed(0)} MB`);
  for (const label of ['Restore', 'Restore again'])
    console.log(`  ${await measure(label, target, url, (page) => restore(page, file))}`);
});
