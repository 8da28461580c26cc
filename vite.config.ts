/// <reference types="vitest/config" />
import { availableParallelism } from 'node:os';
import { svelte } from '@sveltejs/vite-plugin-svelte';
import { playwright } from '@vitest/browser-playwright';
import { defineConfig, type TestProjectInlineConfiguration } from 'vitest/config';
import { bootError } from './scripts/lib/boot-error.ts';
import { chromiumArgs, chromiumPath } from './scripts/lib/browsers.ts';
import { chunks } from './scripts/lib/chunks.ts';
import { lessonIndex } from './scripts/lib/lesson-index.ts';
import { manual, manualPackages } from './scripts/lib/manual.ts';
import { notices } from './scripts/lib/notices.mjs';
import { offline } from './scripts/lib/offline.mjs';
import { previewFrame } from './scripts/lib/preview-frame.mjs';
import { ModuleResetsLast, uncachedGlobs } from './scripts/lib/vitest.ts';
import { notUnitTests, testPatterns } from './scripts/test/test-files.ts';

const licences = notices(manualPackages);

// browsers keep a script's text in each thread that runs it, at two bytes a character if a single one is beyond Latin-1
const rolldownOptions = { output: { charset: 'ascii' as const } };

const nodeProject = (
  name: string,
  include: string[],
  options: TestProjectInlineConfiguration['test'] = {},
): TestProjectInlineConfiguration => ({
  extends: true,
  test: {
    name,
    include,
    environment: 'node',
    testTimeout: 60_000,
    setupFiles: ['scripts/test/isolate-records.ts'],
    // by default Vitest reserves one core, which is half of a small machine
    maxWorkers: Number(process.env.DRYDOCK_TEST_WORKERS ?? availableParallelism()),
    // Files share their worker's modules, which saves two thirds of the work. No test may leave module state changed.
    isolate: false,
    // vi.resetModules() must reset zstddec along with src/base/lib/encoding/zstd.ts, which can initialize it only once.
    server: { deps: { inline: ['zstddec'] } },
    ...options,
  },
});

export default defineConfig({
  base: './',
  plugins: [
    svelte(),
    chunks('page'),
    licences.write,
    bootError(),
    previewFrame(),
    manual(),
    lessonIndex(),
    offline(),
    uncachedGlobs,
  ],
  resolve: {
    alias: [
      // monaco-editor >= 0.56 maps './*.js' to './esm/vs/*.js';
      // monaco-worker-manager (under monaco-yaml) still asks for the old path
      { find: /^monaco-editor\/esm\/vs\/(.+)$/, replacement: 'monaco-editor/$1' },
    ],
  },
  worker: { format: 'es', plugins: () => [chunks('worker'), licences.note], rolldownOptions },
  optimizeDeps: {
    // workers are not crawled from index.html: unlisted, the dev server and the browser tests reload in mid-run
    entries: [
      'index.html',
      'workers/**/*.ts',
      'src/**/*.worker.ts',
      'src/**/*.browser.test.ts',
      'test/browser/**/*.test.ts',
    ],
    // as Vitest does: it has a component without runes, on which the dev server would exit
    exclude: ['vitest-browser-svelte'],
  },
  build: {
    target: 'es2023',
    sourcemap: false,
    chunkSizeWarningLimit: 4500,
    modulePreload: { polyfill: false },
    rolldownOptions: {
      ...rolldownOptions,
      // Svelte's unused class for custom elements would otherwise stay in the first chunk.
      treeshake: { moduleSideEffects: [{ test: /svelte.+custom-element\.js$/, sideEffects: false }] },
    },
  },
  test: {
    // a machine that runs everything at once may take long for anything
    expect: { poll: { timeout: 30_000 } },
    hookTimeout: 60_000,
    // steps share transformed modules; `npx vitest --clearCache` deletes them
    fsModuleCache: true,
    // for the screenshots of failed browser tests
    attachmentsDir: `${process.env.DRYDOCK_TEST_OUTPUT ?? 'test-results'}/attachments`,
    sequence: { sequencer: ModuleResetsLast },
    globalSetup: ['scripts/test/isolate-state.ts'],
    projects: [
      nodeProject('unit', testPatterns.unit, { exclude: notUnitTests }),
      nodeProject('slow', testPatterns.slow),
      nodeProject('integration', testPatterns.integration),
      nodeProject('simulation', [...testPatterns.simulation, ...testPatterns.lessons]),
      nodeProject('conformance', testPatterns.conformance, {
        setupFiles: ['test/conformance/support/setup.ts'],
        sequence: { groupOrder: 1 },
      }),
      {
        extends: true,
        test: {
          name: 'browser',
          include: testPatterns.browser,
          testTimeout: 60_000,
          fileParallelism: false,
          browser: {
            enabled: true,
            headless: true,
            // a text matches as a substring, as in the end-to-end tests
            locators: { exact: false },
            provider: playwright({ launchOptions: { executablePath: chromiumPath, args: chromiumArgs } }),
            instances: [{ browser: 'chromium' }],
          },
        },
      },
    ],
  },
});
