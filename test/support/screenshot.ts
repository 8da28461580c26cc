// Screenshots of failures, for the suites that drive a browser without Playwright Test.

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf } from '../../src/base/lib/errors.ts';

export const outputFolder = process.env.DRYDOCK_TEST_OUTPUT ?? 'test-results';

/** Takes a page of Playwright or Puppeteer. Never throws, since that would hide the failure itself. */
export async function saveScreenshot(page: { screenshot(): Promise<Uint8Array> }, name: string): Promise<void> {
  const path = join(outputFolder, `${name.replace(/\W+/g, '-').slice(0, 120)}-${Date.now()}.png`);
  try {
    mkdirSync(outputFolder, { recursive: true });
    writeFileSync(path, await page.screenshot());
    console.log(`     screenshot: ${path}`);
  } catch (error) {
    console.log(`     no screenshot: ${messageOf(error)}`);
  }
}
