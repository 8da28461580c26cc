// Runs the `drydock` command, and a server or a browser for the duration of a callback.

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { chromium } from '@playwright/test';
import { type Browser, type LaunchOptions, launch } from 'puppeteer-core';
import { chromiumArgs, chromiumPath, firefoxPath } from '../../../scripts/lib/browsers.ts';
import { saveScreenshot } from '../../support/screenshot.ts';
import { expect, textOf } from './tab.ts';

export const browserNames = ['chromium', 'firefox'];

export const downloadsOf = (profile: string): string => join(profile, 'downloads');

function launchOptions(name: string, downloadPath: string): LaunchOptions {
  if (name === 'chromium')
    return {
      executablePath: chromiumPath ?? chromium.executablePath(),
      args: chromiumArgs,
      downloadBehavior: { policy: 'allow', downloadPath },
    };
  if (name !== 'firefox') throw new Error(`--browser must be ${browserNames.join(' or ')}`);
  return {
    browser: 'firefox',
    executablePath: firefoxPath,
    extraPrefsFirefox: { 'browser.download.folderList': 2, 'browser.download.dir': downloadPath },
  };
}

export async function browsing<T>(name: string, profile: string, work: (browser: Browser) => Promise<T>): Promise<T> {
  mkdirSync(downloadsOf(profile), { recursive: true });
  const browser = await launch({ ...launchOptions(name, downloadsOf(profile)), userDataDir: profile });
  try {
    return await work(browser);
  } catch (error) {
    for (const page of await browser.pages().catch(() => [])) {
      console.error(page.url(), await textOf(page).catch(String));
      // a background tab does not paint
      await page.bringToFront().catch(() => {});
      await saveScreenshot(page, name);
    }
    throw error;
  } finally {
    await browser.close();
  }
}

export const currentCommand = 'scripts/drydock.mjs';

/** Returns the output. Fails unless the command succeeds. */
export function drydock(command: string, ...args: string[]): string {
  const { status, stdout, stderr } = spawnSync(process.execPath, [command, ...args], { encoding: 'utf8' });
  expect(status, `drydock ${args.join(' ')}\n${stdout}${stderr}`).toBe(0);
  return stdout;
}

interface Server {
  build: string;
  port: number;
  /** The server keeps its state here too, so that a reused profile finds its class again. */
  profile: string;
  isClass?: boolean;
  command?: string;
  host?: string;
}

/** `work` gets the page's URL and a function that returns the server's output so far. */
export async function serving<T>(
  { build, port, profile, isClass, command = currentCommand, host = '127.0.0.1' }: Server,
  work: (url: string, output: () => string) => Promise<T>,
): Promise<T> {
  const flags = [`--host=${host}`, `--port=${port}`, `--directory=${build}`, '--offline'];
  const server = spawn(process.execPath, [command, ...(isClass ? ['class'] : []), ...flags], {
    stdio: ['ignore', 'pipe', 'inherit'],
    env: { ...process.env, XDG_STATE_HOME: profile, LOCALAPPDATA: profile },
  });
  const exited = once(server, 'exit');
  const url = `http://${host}:${port}/`;
  let output = '';
  server.stdout.on('data', (text) => {
    output += text;
  });
  try {
    await expect.poll(() => output.includes(url) || server.exitCode !== null).toBe(true);
    expect(server.exitCode, "the server's exit code").toBeNull();
    return await work(url, () => output);
  } finally {
    server.kill();
    await exited;
  }
}
