// Backs up and restores through the interface. A warning counts as a failure.

import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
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

/** Returns the path of the file, once it has been downloaded. */
export async function backUp(page: Page, profile: string): Promise<string> {
  await click(page, 'Menu');
  await click(page, 'Back up everything');
  await outcome(page, /^Saved /);
  const files = () => readdirSync(downloadsOf(profile)).map((name) => join(downloadsOf(profile), name));
  // Firefox reserves the name with an empty file.
  const nonEmpty = () => files().filter((path) => statSync(path, { throwIfNoEntry: false })?.size);
  await expect.poll(nonEmpty, polling).toEqual([expect.stringMatching(/\.backup$/)]);
  await closeDialog(page);
  return files()[0]!;
}

/** Returns the dialog's summary, and leaves it open. */
export async function restore(page: Page, file: string): Promise<string> {
  await click(page, 'Menu');
  await click(page, 'Restore a backup');
  await chooseFile(page, 'Choose a file', file);
  await click(page, 'Restore');
  return outcome(page, /^(Restored|Nothing was added)/);
}
