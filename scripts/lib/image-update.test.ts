import { mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { updateImages } from './image-update.mjs';

/** It ends when the test's folder is removed. */
const waitingBuild = "console.log('waiting'); setInterval(() => fs.existsSync(process.argv[1]) || process.exit(), 50)";

/** A site with the index of an earlier build. */
function newSite() {
  const folder = mkdtempSync(join(tmpdir(), 'drydock-images-'));
  onTestFinished(() => rmSync(folder, { recursive: true, maxRetries: 10 }));
  const index = join(folder, 'index.json');
  writeFileSync(index, 'old');
  utimesSync(index, 1, 1);
  const printed: string[] = [];
  const print = (text: string) => printed.push(text);
  const update = (script: string, version: string) =>
    updateImages(['-e', script, index], { index, version, folder, print }).then(() => readFileSync(index, 'utf8'));
  return { index, printed, update };
}

test('waits for an index of the current sources, but not for the end of a build', async () => {
  const { index, printed, update } = newSite();
  const first = update(waitingBuild, 'a');
  await expect.poll(() => printed, { timeout: 20_000 }).toEqual(['waiting\n']);
  writeFileSync(index, 'new');
  expect(await first).toBe('new');
  expect(await update(waitingBuild, 'a')).toBe('new');
  expect(await update("fs.writeFileSync(process.argv[1], 'newer')", 'b')).toBe('newer');
}, 60_000);

test('shows why a build failed, every time', async () => {
  const { printed, update } = newSite();
  for (const _ of [1, 2]) expect(await update("console.error('no mirror'); process.exit(1)", 'a')).toBe('old');
  expect(printed).toEqual(['no mirror\n', 'no mirror\n']);
}, 60_000);
