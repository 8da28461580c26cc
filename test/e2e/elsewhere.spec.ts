// The page as seen from another machine: over HTTPS, with a generated certificate that the user accepts.

import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from '@playwright/test';
import { waitFor } from './drydock.ts';
import { test } from './fixtures.ts';
import { fullBrowser } from './options.ts';

// A narrow window gets hollow nodes.
test.use({ ...fullBrowser, viewport: { width: 800, height: 900 } });

const home = mkdtempSync(join(tmpdir(), 'drydock-elsewhere-'));
const site = process.env['E2E_DIST'] ?? 'dist';
let server: ChildProcess | undefined;

test.afterAll(() => {
  server?.kill();
  rmSync(home, { recursive: true, force: true });
});

/** Starts the server for remote access and resolves with its first output. */
function serve(): Promise<string> {
  const args = ['scripts/drydock.mjs', '--host=0.0.0.0', '--port=0', `--directory=${site}`, '--offline'];
  const child = spawn(process.execPath, args, { env: { ...process.env, XDG_STATE_HOME: home } });
  server = child;
  return new Promise((resolve, reject) => {
    child.stdout.once('data', (text) => resolve(String(text)));
    child.once('exit', (code) => reject(new Error(`ended with ${code}`)));
  });
}

test('a cluster runs behind the warning that the terminal describes', async ({ page }) => {
  const said = await serve();
  expect(said).toContain('"Advanced", then "Proceed to ..."');
  const port = /:(\d+)\//.exec(said)?.[1];
  await expect(page.goto(`https://127.0.0.1:${port}/`)).rejects.toThrow('ERR_CERT_AUTHORITY_INVALID');
  await page.getByRole('button', { name: 'Advanced' }).click();
  await page.getByRole('link', { name: 'Proceed to 127.0.0.1' }).click();
  await page.waitForFunction(() => 'drydock' in window);
  await waitFor(page, 'get namespaces', (stdout) => /^kube-system\s+Active/m.test(stdout));
});
