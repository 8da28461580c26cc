// A teacher's working directory for each test, with a static host that serves its www/.

import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { type Server, serve } from 'srvx';
import { staticMiddleware } from 'srvx/static';
import { test } from './fixtures.ts';

const installation = process.env['E2E_PACKAGE'];
const command = installation ? join(installation, 'user/node_modules/.bin/drydock') : resolve('scripts/drydock.mjs');

/** Registers hooks for the calling file. `cacheControl` returns that header for a URL. */
export function useCourseHost(cacheControl?: (url: string) => string) {
  let root = '';
  let server: Server | undefined;
  async function stop(): Promise<void> {
    await server?.close(true);
    server = undefined;
  }

  test.beforeEach(async () => {
    root = mkdtempSync(join(tmpdir(), 'drydock-course-'));
    const files = staticMiddleware({ dir: join(root, 'www'), compress: false });
    server = await serve({
      hostname: '127.0.0.1',
      port: 0,
      silent: true,
      gracefulShutdown: false,
      async fetch(request) {
        const response = await files(request, () => new Response('Not found', { status: 404 }));
        if (cacheControl) response.headers.set('cache-control', cacheControl(request.url));
        return response;
      },
    }).ready();
  });
  // This also runs after a skipped test, for which beforeEach has not run.
  test.afterEach(async () => {
    await stop();
    if (root) rmSync(root, { recursive: true, force: true });
  });

  return {
    stop,
    path: (...parts: string[]) => join(root, ...parts),
    url: (path: string) => new URL(path, server?.url).href,
    drydock: (...args: string[]) => execFileSync(process.execPath, [command, ...args], { cwd: root }),
  };
}
