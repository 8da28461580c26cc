// Finds the test files that have release-only cases.

import { withImporters } from './imports.ts';

const isTest = (path: string) => /\.(test|spec)\.ts$/.test(path);
const marker = /import \{[^}]*\b(releaseOnly|isReleaseTier|linuxInRelease)\b|['" ]@release['"]/;

/** Specs that depend on the tier, and Vitest files that import `releaseOnly`, directly or through helpers. */
export function releaseOnlyFiles(sources: Map<string, string>): string[] {
  const marked = [...sources].filter(([, text]) => marker.test(text)).map(([path]) => path);
  // every spec imports the fixture that reads the tag
  const files = withImporters(sources, marked, (path) => path.startsWith('test/e2e/'));
  return files.filter((path) => isTest(path) && !path.startsWith('scripts/test/'));
}
