// The long suites, test/**/*.suite.ts, which run only when asked for. Name one file, and give it its arguments in
// SUITE_ARGS, as test/suites/run-suite.ts does.

import { defineConfig } from '@playwright/test';
import base from './playwright.config.ts';

export default defineConfig({
  ...base,
  testDir: 'test',
  testMatch: '**/*.suite.ts',
  // Their waits count cluster time, which a busy machine slows down, and each has its own limit.
  timeout: 0,
});
