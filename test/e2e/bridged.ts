// Serves the page from a dedicated local server, and points the real kubectl at it with a separate kubeconfig.

import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { type Page, test } from '@playwright/test';
import { findKubectl } from '../../src/kubernetes/api/testing/real-kubectl.ts';
import { patiently as expect } from './drydock.ts';

/** To be called at the top of a file, whose tests are skipped where there is no kubectl. */
export function bridged() {
  const found = findKubectl();
  test.skip(found.missing !== undefined, found.missing);
  const binary = found.path ?? '';
  const folder = mkdtempSync(join(tmpdir(), 'drydock-own-kubectl-'));
  const env = { ...process.env, KUBECONFIG: join(folder, 'config'), XDG_STATE_HOME: folder };
  let server: ChildProcess | undefined;
  let printed = '';
  const run = (args: string[]) => promisify(execFile)(binary, args, { env, timeout: 60_000 });
  const kubectl = async (...args: string[]) => (await run(args)).stdout;
  return {
    binary,
    folder,
    env,
    kubectl,
    refusal: (...args: string[]) => run(args).catch(({ stderr }) => stderr as string),
    /** Resolves when both Linux nodes are Ready. `engines`: sockets that the page may make nodes of. */
    async open(page: Page, engines: string[]) {
      const flags = ['--port=0', '--offline', `--directory=${process.env['E2E_DIST'] ?? 'dist'}`];
      if (engines.length > 0) flags.push(`--docker=${engines}`);
      server = spawn(process.execPath, ['scripts/drydock.mjs', ...flags], { env });
      server.stdout?.on('data', (text) => {
        printed += text;
      });
      await expect.poll(() => printed).toContain('#bridge=');
      await page.goto(/open (\S+)/.exec(printed)?.[1] ?? '');
      await expect.poll(() => printed).toContain('kubectl --context=');
      await expect
        .poll(() => kubectl('get', 'nodes').catch(() => ''), { timeout: 180_000 })
        .toMatch(/node-1 +Ready[\s\S]*node-2 +Ready/);
    },
    close() {
      server?.kill();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}
