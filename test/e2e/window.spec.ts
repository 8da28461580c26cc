// The page as a viewer of an external cluster. Our headless cluster serves the Kubernetes API, so it substitutes for a
// real one.

import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from '@playwright/test';
import { apply, ok, waitFor, webManifest } from './drydock.ts';
import { test } from './fixtures.ts';

const folder = mkdtempSync(join(tmpdir(), 'drydock-window-'));
const kubeconfig = join(folder, 'kubeconfig');
const programs: ChildProcess[] = [];
let printed = '';

function start(...args: string[]): ChildProcess {
  const program = spawn(process.execPath, ['scripts/drydock.mjs', ...args], {
    env: { ...process.env, XDG_STATE_HOME: folder },
  });
  program.stdout?.on('data', (text) => {
    printed += text;
  });
  programs.push(program);
  return program;
}

test.afterAll(() => {
  for (const program of programs) program.kill();
  rmSync(folder, { recursive: true, force: true });
});

test('the page shows the cluster of a kubeconfig, follows it, and changes it where it may', async ({ page }) => {
  start('serve', '--secure-port=0', '--hollow-nodes=2', `--kubeconfig-out=${kubeconfig}`);
  await expect.poll(() => existsSync(kubeconfig), { timeout: 60_000 }).toBe(true);
  const site = process.env['E2E_DIST'] ?? 'dist';
  const server = start('--port=0', '--offline', `--directory=${site}`, `--kubeconfig=${kubeconfig}`, '--write');
  await expect.poll(() => printed, { timeout: 30_000 }).toContain('#bridge=');
  await page.goto(/open (\S+)/.exec(printed)?.[1] ?? '');
  await expect(page.getByText('Connected to a real cluster: drydock (read-write).')).toBeVisible();
  await waitFor(page, 'get nodes', (stdout) => /node-2 +Ready/.test(stdout));

  expect((await apply(page, webManifest)).stderr).toBe('');
  await waitFor(page, 'get deployment web', (stdout) => /\s2\/2\s/.test(stdout));
  await page
    .getByRole('button', { name: /^Pod web\b/ })
    .first()
    .click();
  await expect(
    page.getByRole('complementary', { name: 'Inspector' }).getByRole('button', { name: 'Delete' }),
  ).toBeEnabled();
  expect(await ok(page, 'exec deploy/web -- echo from inside')).toBe('from inside\n');
  // Controls that need an in-page cluster are absent.
  for (const name of ['Pause the cluster', 'Faults', 'Learn'])
    await expect(page.getByRole('button', { name, exact: true })).toHaveCount(0);

  await page.reload();
  await waitFor(page, 'get deployment web', (stdout) => /\s2\/2\s/.test(stdout));
  server.kill();
  await expect(page.getByText('is not responding: is it still running?')).toBeVisible();
});
