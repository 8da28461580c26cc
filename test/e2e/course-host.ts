// A teacher's working directory for each test, with a static host that serves its www/.

import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { type Fault, type StaticHost, startStaticHost } from '../support/static-host.ts';
import { test } from './fixtures.ts';

const installation = process.env['E2E_PACKAGE'];
const command = installation ? join(installation, 'user/node_modules/.bin/drydock') : resolve('scripts/drydock.mjs');

/** Registers hooks for the calling file. */
export function useCourseHost(...faults: Fault[]) {
  let root = '';
  let server: StaticHost | undefined;
  async function stop(): Promise<void> {
    await server?.stop();
    server = undefined;
  }

  test.beforeEach(async () => {
    root = mkdtempSync(join(tmpdir(), 'drydock-course-'));
    server = await startStaticHost(join(root, 'www'), faults);
  });
  // This also runs after a skipped test, for which beforeEach has not run.
  test.afterEach(async () => {
    await stop();
    if (root) rmSync(root, { recursive: true, force: true });
  });

  return {
    stop,
    path: (...parts: string[]) => join(root, ...parts),
    /** Writes texts by their paths in `folder`. */
    write(folder: string, files: Record<string, string>): void {
      for (const [name, text] of Object.entries(files)) {
        mkdirSync(dirname(join(root, folder, name)), { recursive: true });
        writeFileSync(join(root, folder, name), text);
      }
    },
    url: (path: string) => new URL(path, server?.url).href,
    drydock: (...args: string[]) => execFileSync(process.execPath, [command, ...args], { cwd: root }),
  };
}
