// A reporter for Vitest and Playwright that writes each test file's duration to the file DRYDOCK_TEST_DURATIONS.
// Their JSON reports leave out imports and `beforeAll`, where most files start their cluster.

import { writeFileSync } from 'node:fs';
import { relative } from 'node:path';
import type { TestCase, TestResult } from '@playwright/test/reporter';
import type { TestModule } from 'vitest/node';

export default class DurationReporter {
  /** By path from the working directory. */
  readonly #seconds: Record<string, number> = {};

  #add(file: string, ms: number): void {
    const path = relative('.', file).replaceAll('\\', '/');
    this.#seconds[path] = (this.#seconds[path] ?? 0) + ms / 1000;
    writeFileSync(process.env.DRYDOCK_TEST_DURATIONS as string, JSON.stringify(this.#seconds));
  }

  /** Called by Vitest. */
  onTestModuleEnd(module: TestModule): void {
    const { setupDuration, collectDuration, duration } = module.diagnostic();
    this.#add(module.moduleId, setupDuration + collectDuration + duration);
  }

  /** Called by Playwright. The time since a test's start includes its hooks, unlike its `duration`. */
  onTestEnd(test: TestCase, { retry, startTime }: TestResult): void {
    // the test itself may be defined in a helper
    let suite = test.parent;
    while (suite.type !== 'file' && suite.parent) suite = suite.parent;
    if (retry === 0) this.#add((suite.location ?? test.location).file, Date.now() - startTime.getTime());
  }

  printsToStdio(): boolean {
    return false;
  }
}
