import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { defineConfig } from '@playwright/test';
import { chromiumArgs, headlessChromiumPath } from './scripts/lib/browsers.ts';
import { freePort } from './src/base/lib/testing/free-port.ts';
import { isReleaseTier } from './test/e2e/tier.ts';

// Each run has its own port and output folder. Workers load this file again, and inherit the port.
process.env.E2E_PORT ??= String(await freePort());
const port = process.env.E2E_PORT;
// Unless a build is named, the release tier packs dist/ and tests the installed package.
const dist = process.env.E2E_DIST || (isReleaseTier ? undefined : 'dist');
process.env.E2E_PACKAGE = dist ? '' : join(tmpdir(), `drydock-package-${port}`);

export default defineConfig({
  testDir: 'test/e2e',
  globalSetup: './scripts/test/isolate-state.ts',
  testMatch: '**/*.spec.ts',
  outputDir: `test-results/${port}`,
  workers: 1,
  timeout: 120_000,
  // a starting cluster can occupy the page for longer than the default of 5 s
  expect: { timeout: 30_000 },
  reporter: 'list',
  use: {
    baseURL: `http://127.0.0.1:${port}`,
    headless: true,
    viewport: { width: 1440, height: 900 },
    // a missing element must not use up a test's ten minutes
    actionTimeout: 60_000,
    // DOM snapshots and a screencast would slow down every passing test.
    trace: { mode: 'retain-on-failure', snapshots: false, screenshots: false },
    screenshot: 'only-on-failure',
    // These four save CPU on every page. `fullBrowser` in test/e2e/options.ts undoes them.
    launchOptions: { executablePath: headlessChromiumPath, args: chromiumArgs },
    serviceWorkers: 'block',
    contextOptions: { reducedMotion: 'reduce' },
    extraHTTPHeaders: { 'accept-encoding': 'identity' },
  },
  webServer: {
    command: dist
      ? `node scripts/drydock.mjs --port=${port} --directory="${dist}" --offline`
      : `node test/e2e/serve-package.mjs ${process.env.E2E_PACKAGE} ${port}`,
    url: `http://127.0.0.1:${port}`,
    // it starts before the global setup
    env: { XDG_STATE_HOME: join(tmpdir(), `drydock-state-${port}`) },
    reuseExistingServer: false,
    timeout: dist ? 180_000 : 900_000,
  },
});
