// Sandbox files as releases up to 0.7 saved them.

import { readFileSync, writeFileSync } from 'node:fs';
import { gunzipSync, gzipSync } from 'node:zlib';
import type { Page } from '@playwright/test';

/** Adds the page's lesson progress and exam results to a saved file. */
export async function addLearnerData(page: Page, path: string): Promise<void> {
  const stored = await page.evaluate(() => Object.entries<string>(localStorage));
  const resultPrefix = 'drydock/exam-results/';
  const results = stored
    .filter(([key]) => key.startsWith(resultPrefix))
    .map(([key, json]) => [key.slice(resultPrefix.length), JSON.parse(json)]);
  const bytes = gunzipSync(readFileSync(path));
  const jsonEnd = bytes.indexOf(0);
  const fields = JSON.parse(bytes.subarray(0, jsonEnd).toString());
  Object.assign(fields.kept, Object.fromEntries(stored.filter(([key]) => key.startsWith('drydock/lesson/'))));
  fields.kept['drydock/exam-results'] = JSON.stringify(Object.fromEntries(results));
  writeFileSync(path, gzipSync(Buffer.concat([Buffer.from(JSON.stringify(fields)), bytes.subarray(jsonEnd)])));
}
