// npm run bench -- lesson-storage [ID... --nodes=linux --idle=60 --timeout=120 --profile=FOLDER --directory=dist]:
// the browser storage that lessons use, and the time to back it up and to restore it. Takes each lesson with "Show me".
//
// ID: only the lessons with these prefixes. --nodes=linux: instead of hollow nodes, which store no images or volumes.
// --idle: also fast-forwards each cluster by this many minutes, in which leases fill etcd's log as they would for a
// learner. --profile keeps the profile, and a later run skips the lessons that it has.

import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import type { Page } from 'puppeteer-core';
import { lessonFolders, loadFolder, selectLessons } from '../../scripts/lib/lesson-folders.ts';
import { wholeOption } from '../../scripts/lib/whole-option.ts';
import type { Lesson } from '../../src/lessons/format/format.ts';
import { backUp, restore } from '../compatibility/upgrade/backup.ts';
import { browsing, serving } from '../compatibility/upgrade/processes.ts';
import { click, desktop, expect, openTab, phone, shell, textOf, textsOf, visit } from '../compatibility/upgrade/tab.ts';
import { readRecords } from '../e2e/learner-database.ts';

const { values, positionals } = parseArgs({ strict: false, allowPositionals: true });
const ids = positionals.length > 0 ? selectLessons(positionals) : lessonFolders();
const viewport = values['nodes'] === 'linux' ? desktop : phone;
const port = wholeOption(process.argv, 'port', 4179);
const idleMinutes = values['idle'] ? wholeOption(process.argv, 'idle', 60) : 0;
/** How long "Show me" may take for a lesson, in ms. */
const solveTimeout = 1000 * wholeOption(process.argv, 'timeout', 120);

const megabytes = (bytes: number) => `${(bytes / 1e6).toFixed(1)} MB`;
const secondsSince = (start: number) => `${((performance.now() - start) / 1000).toFixed(1)} s`;

/** Resolves with whether the lesson was completed. An assignment has no solution. */
async function solve(page: Page, lesson: Lesson): Promise<boolean> {
  if (lesson.assignment) return false;
  await click(page, `Step ${lesson.steps.findLastIndex(({ tasks }) => tasks.length > 0) + 1}:`);
  for (const label of ['Show me', 'Show the solution', 'Apply the solution']) await click(page, label);
  const deadline = performance.now() + solveTimeout;
  for (let polls = 1; performance.now() < deadline; polls++) {
    await sleep(500);
    const text = (await textOf(page)) ?? '';
    if (!text.includes('Applying the solution…')) return /All tasks are complete|Lesson completed/.test(text);
    if (polls % 3 === 0)
      await page.evaluate(() => {
        const { cluster } = window.drydock;
        if (!cluster?.conductor.state.paused) void cluster?.clock.fastForward(5000);
      });
  }
  return false;
}

async function take(page: Page, url: string, lesson: Lesson): Promise<void> {
  const start = performance.now();
  await visit(page, `${url}#lesson/${lesson.id}`);
  await expect.poll(() => textOf(page)).toMatch(/^(?!.*is being prepared).*Reset/);
  const errors = await textsOf(page, '[data-pane=lesson] [role=alert]');
  const isSolved = errors.length === 0 && (await solve(page, lesson));
  // A whole hour would exceed the timeout of a call to the browser.
  for (let minute = 0; minute < idleMinutes; minute++)
    await page.evaluate(() => {
      window.drydock.cluster?.conductor.resume();
      return window.drydock.cluster?.clock.fastForward(60_000);
    });
  console.log(`${lesson.id}: ${isSolved ? 'completed' : 'not completed'} in ${secondsSince(start)}`, ...errors);
}

/** Opens the learner's own sandbox with hollow nodes, so that no lesson's cluster runs and no scratch file counts. */
async function openHome(page: Page, url: string): Promise<void> {
  await page.setViewport(phone);
  await visit(page, url);
  await shell(page, 'kubectl get nodes');
}

async function printStorage(page: Page): Promise<void> {
  const { usageDetails } = (await page.evaluate(() => navigator.storage.estimate())) as {
    usageDetails: Record<string, number>;
  };
  const parts = Object.entries(usageDetails).map(([area, bytes]) => `${area} ${megabytes(bytes)}`);
  console.log(`Storage: ${parts.join(', ')}`);
}

/** What Learn shows, which leaves out caches and the data that the browser has yet to discard. */
async function printLessonSizes(page: Page): Promise<void> {
  await click(page, 'Learn');
  await click(page, 'Storage used by lessons');
  const total = async () => /In all: (.*?B)\./.exec((await textOf(page)) ?? '')?.[1];
  await expect.poll(total).toMatch(/^\d+ clusters?, [\d.]+ \w+$/);
  console.log(`Lessons: ${await total()}`);
}

async function timed<T>(label: string, work: () => Promise<T>): Promise<T> {
  const start = performance.now();
  const result = await work();
  console.log(`${label}: ${secondsSince(start)}, load ${loadavg()[0]}`);
  return result;
}

const scratch = mkdtempSync(join(tmpdir(), 'drydock-bench-'));
process.on('exit', () => rmSync(scratch, { recursive: true, force: true }));
const profile = String(values['profile'] ?? join(scratch, 'source'));

await serving({ build: String(values['directory'] ?? 'dist'), port, profile: scratch }, async (url) => {
  const file = await browsing('chromium', profile, async (browser) => {
    const page = await openTab(browser, url, viewport);
    const stored = JSON.stringify(await readRecords(page, 'sandboxes'));
    for (const id of ids) if (!stored.includes(`"owner":"${id}@`)) await take(page, url, (await loadFolder(id)).lesson);
    await openHome(page, url);
    await printStorage(page);
    await printLessonSizes(page);
    return timed('Back up', () => backUp(page, profile));
  });
  console.log(`  ${megabytes(statSync(file).size)}`);
  await browsing('chromium', join(scratch, 'target'), async (browser) => {
    const page = await openTab(browser, url, phone);
    console.log(`  ${await timed('Restore', () => restore(page, file))}`);
    await printStorage(page);
  });
});
