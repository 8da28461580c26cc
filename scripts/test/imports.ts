// Finds the files that import others. It reads their text in a second, where Vitest's `related` transforms them all.

import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { globSync } from 'tinyglobby';
import { root } from '../lib/run.mjs';

/** The text of each module, by its path from the repository root. */
export function readSources(): Map<string, string> {
  const paths = globSync('{src,workers,scripts,test,lessons}/**/*.{ts,mjs,svelte}', { cwd: root }).sort();
  return new Map(paths.map((path) => [path, readFileSync(join(root, path), 'utf8')]));
}

const typeImport = /^\s*(import|export) type [^;]*;/gm;
const relativePath = /\b(?:from |import |import\(|URL\()\s*'(\.[^'?]+)/g;

/** `files`, and the modules that load one of them at run time, directly or not. The search ends at each `isLast`. */
export function withImporters(
  sources: Map<string, string>,
  files: string[],
  isLast = (_path: string) => false,
): string[] {
  const importers = new Map<string, string[]>();
  for (const [path, text] of sources)
    for (const [, target = ''] of text.replace(typeImport, '').matchAll(relativePath)) {
      const imported = posix.join(path, '..', target);
      importers.set(imported, [...(importers.get(imported) ?? []), path]);
    }
  const found = new Set(files);
  for (const file of found) if (!isLast(file)) for (const path of importers.get(file) ?? []) found.add(path);
  return [...found].sort();
}
