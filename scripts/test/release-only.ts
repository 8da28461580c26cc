// Finds the test files that have release-only cases.

import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';

const isTest = (path: string) => /\.(test|spec)\.ts$/.test(path);
const marker = /import \{[^}]*\b(releaseOnly|isReleaseTier|linuxInRelease)\b|['" ]@release['"]/;

/** The TypeScript sources below `folders`, by their path from `root`. */
export function readSources(root: string, folders: string[]): Map<string, string> {
  const paths = folders.flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
      .filter((path) => path.endsWith('.ts'))
      .map((path) => `${folder}/${path.replaceAll('\\', '/')}`),
  );
  return new Map(paths.sort().map((path) => [path, readFileSync(join(root, path), 'utf8')]));
}

/** Specs that depend on the tier, and Vitest files that import `releaseOnly`, directly or through helpers. */
export function releaseOnlyFiles(sources: Map<string, string>): string[] {
  const marked = new Set([...sources].filter(([, text]) => marker.test(text)).map(([path]) => path));
  const importsOf = (path: string, text: string) =>
    [...text.matchAll(/from '(\.[^']+)'/g)].map(([, target = '']) => posix.join(path, '..', target));
  for (const helper of marked) {
    // every spec imports the fixture that reads the tag
    if (isTest(helper) || helper.startsWith('test/e2e/')) continue;
    for (const [path, text] of sources) if (importsOf(path, text).includes(helper)) marked.add(path);
  }
  return [...marked].filter((path) => isTest(path) && !path.startsWith('scripts/test/')).sort();
}
