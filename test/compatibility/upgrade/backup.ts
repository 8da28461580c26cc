// Backs up and restores through the interface. A warning counts as a failure.

import { readdirSync, renameSync, statSync } from 'node:fs';
import { extname, join } from 'node:path';
import type { Page } from 'puppeteer-core';
import { downloadsOf } from './processes.ts';
import { chooseFile, click, closeDialog, expect, textsOf } from './tab.ts';

const polling = { intervals: [250], timeout: 600_000 };

async function outcome(page: Page, success: RegExp): Promise<string> {
  const status = async () => (await textsOf(page, 'dialog[open] [role=status]')).join('');
  const alerts = async () => (await textsOf(page, 'dialog[open] [role=alert]')).join('');
  await expect.poll(async () => success.test(await status()) || alerts(), polling).toBeTruthy();
  expect(await alerts()).toBe('');
  return status();
}

/** Waits for the only download, and moves it to `name` in the profile. Returns that path. */
export async function keepDownload(profile: string, name: string): Promise<string> {
  const files = () => readdirSync(downloadsOf(profile)).map((each) => join(downloadsOf(profile), each));
  // Firefox reserves the name with an empty file.
  const nonEmpty = () => files().filter((path) => statSync(path, { throwIfNoEntry: false })?.size);
  await expect.poll(() => nonEmpty().map(extname), polling).toEqual([extname(name)]);
  renameSync(nonEmpty()[0]!, join(profile, name));
  return join(profile, name);
}

/** Returns the path of the file, once it has been downloaded. */
export async function backUp(page: Page, profile: string, name = 'upgraded.backup'): Promise<string> {
  await click(page, 'Menu');
  await click(page, 'Back up everything');
  await outcome(page, /^Saved /);
  const file = await keepDownload(profile, name);
  await closeDialog(page);
  return file;
}

/** Returns the dialog's summary, and leaves it open. */
export async function restore(page: Page, file: string): Promise<string> {
  await click(page, 'Menu');
  await click(page, 'Restore a backup');
  await chooseFile(page, 'Choose a file', file);
  await click(page, 'This is my own work');
  await click(page, 'Restore');
  return outcome(page, /^(Restored|Nothing was added)/);
}
