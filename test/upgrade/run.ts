// npm run test:upgrade: opens a browser profile written by a released build with the current one. See docs/testing.md.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { chromium } from '@playwright/test';
import { type Browser, type LaunchOptions, launch } from 'puppeteer-core';
import { cacheDirectory, chromiumArgs, chromiumPath, firefoxPath } from '../../scripts/lib/browsers.ts';
import { must } from '../../scripts/lib/run.mjs';
import { checkProfile, checkWork, editInBothTabs, writeProfile } from './from-471e030.ts';
import { expect, openTab, textOf } from './tab.ts';

const release = '471e030';
const browsers: Record<string, LaunchOptions> = {
  chromium: { executablePath: chromiumPath ?? chromium.executablePath(), args: chromiumArgs },
  firefox: { browser: 'firefox', executablePath: firefoxPath },
};
const choices = { browser: Object.keys(browsers), 'old-tab': ['closed', 'open'] };

const { values } = parseArgs({
  options: {
    old: { type: 'string' },
    new: { type: 'string', default: 'dist' },
    profiles: { type: 'string' },
    'write-only': { type: 'boolean' },
    port: { type: 'string', default: '4176' },
    browser: { type: 'string', multiple: true, default: choices.browser },
    'old-tab': { type: 'string', multiple: true, default: choices['old-tab'] },
  },
});
const url = `http://127.0.0.1:${values.port}/`;

async function buildRelease(): Promise<string> {
  const built = join(cacheDirectory, `release-${release}`);
  if (existsSync(built)) return built;
  const cwd = `${built}-source`;
  rmSync(cwd, { recursive: true, force: true });
  await must('git', ['clone', '--quiet', '--shared', '--no-checkout', '.', cwd]);
  await must('git', ['checkout', '--quiet', release], { cwd });
  await must('npm', ['ci', '--ignore-scripts'], { cwd });
  // The release rebuilds these only if they differ from its own.
  for (const images of ['node', 'images'])
    cpSync(join(values.new, images), join(cwd, 'public', images), { recursive: true });
  for (const script of ['image', 'build']) await must('npm', ['run', script], { cwd });
  renameSync(join(cwd, 'dist'), built);
  rmSync(cwd, { recursive: true });
  return built;
}

async function serving<T>(directory: string, work: () => Promise<T>): Promise<T> {
  const flags = [`--port=${values.port}`, `--directory=${directory}`, '--offline'];
  const server = spawn(process.execPath, ['scripts/drydock.mjs', ...flags], { stdio: ['ignore', 'ignore', 'inherit'] });
  const exited = once(server, 'exit');
  try {
    await expect.poll(() => fetch(url).then(({ ok }) => ok, String)).toBe(true);
    return await work();
  } finally {
    server.kill();
    await exited;
  }
}

async function browsing(name: string, userDataDir: string, work: (browser: Browser) => Promise<void>): Promise<void> {
  const browser = await launch({ ...browsers[name], userDataDir });
  try {
    await work(browser);
  } catch (error) {
    for (const page of await browser.pages().catch(() => []))
      console.error(page.url(), await textOf(page).catch(String));
    throw error;
  } finally {
    await browser.close();
  }
}

async function upgrade(browser: Browser, keepTab: boolean): Promise<void> {
  const openOld = async () => {
    const page = await openTab(browser, url);
    await checkWork(page, 'main');
    return page;
  };
  const old = keepTab ? await serving(oldBuild, openOld) : undefined;
  await serving(values.new, async () => {
    const page = await openTab(browser, url);
    if (old) await editInBothTabs(old, page);
    await checkProfile(page, url, old);
  });
}

for (const flag of ['browser', 'old-tab'] as const)
  if (!values[flag].every((value) => choices[flag].includes(value)))
    throw new Error(`--${flag} must be ${choices[flag].join(' or ')}`);
if (values.browser.includes('firefox') && !firefoxPath)
  throw new Error('Firefox is not installed: set FIREFOX_PATH, or pass --browser=chromium');
for (const build of [values.new, values.old])
  if (build && !existsSync(join(build, 'index.html'))) throw new Error(`${build} has no built page: run npm run build`);

const oldBuild = values.old ?? (await buildRelease());
const scratch = mkdtempSync(join(tmpdir(), 'drydock-upgrade-'));
process.on('exit', () => rmSync(scratch, { recursive: true, force: true }));
for (const name of values.browser) {
  const profile = join(values.profiles ?? scratch, `${name}-${values.port}`);
  if (!existsSync(profile)) {
    console.log(`${name}: writing a profile with ${release}`);
    const draft = mkdtempSync(join(scratch, name));
    await serving(oldBuild, () =>
      browsing(name, draft, async (browser) => writeProfile(await openTab(browser, url), url)),
    );
    // The lock is a dangling link.
    cpSync(draft, profile, { recursive: true, filter: existsSync });
  }
  for (const tab of values['write-only'] ? [] : values['old-tab']) {
    console.log(`${name}: upgrading with the old tab ${tab}`);
    const copy = mkdtempSync(join(scratch, name));
    cpSync(profile, copy, { recursive: true });
    await browsing(name, copy, (browser) => upgrade(browser, tab === 'open'));
    console.log('  passed');
  }
}
