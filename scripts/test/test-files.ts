// Which test files each step runs. vite.config.ts defines its projects from the same patterns.

import { globSync } from 'tinyglobby';
import { root } from '../lib/run.mjs';

export const testPatterns = {
  unit: [
    '{src,scripts,test/course/assignments,test/compatibility,test/course/walk,test/support,test/suites/upstream}/**/*.test.ts',
  ],
  slow: ['{src,scripts,test/fuzz}/**/*.slow.test.ts'],
  integration: ['{src,scripts,test/integration,test/course/killercoda}/**/*.integration.test.ts'],
  lessons: ['test/course/lessons/**/*.test.ts'],
  simulation: ['test/simulation/**/*.test.ts'],
  conformance: ['test/conformance/**/*.test.ts'],
  browser: ['src/**/*.browser.test.ts', 'test/browser/**/*.test.ts'],
  e2e: ['test/e2e/**/*.spec.ts'],
};

export const notUnitTests = ['**/*.{browser,integration,slow}.test.ts'];

export type TestKind = keyof typeof testPatterns;

export const isTestKind = (name: string): name is TestKind => Object.hasOwn(testPatterns, name);

/** Sorted paths from the repository root. */
export const testFiles = (kind: TestKind): string[] =>
  globSync(testPatterns[kind], { cwd: root, ignore: kind === 'unit' ? notUnitTests : [] }).sort();

export const fullTierFiles = (): string[] =>
  Object.keys(testPatterns)
    .filter(isTestKind)
    .flatMap((kind) => (kind === 'unit' ? [] : testFiles(kind)));
