// Glob patterns that kubectl and kustomize expand themselves. Unlike the shell's, they match hidden files.

import { matchesGlob } from '../../lib/glob.ts';
import type { KubectlFiles } from '../io.ts';

/** The existing paths that match, sorted. */
export async function expandGlob(files: KubectlFiles, glob: string): Promise<string[]> {
  const [, parent = '', pattern = ''] = /^(.*\/)?([^/]+)\/*$/s.exec(glob) ?? [];
  const directories = /[*?[]/.test(parent) ? (await expandGlob(files, parent)).map((path) => `${path}/`) : [parent];
  const matches: string[] = [];
  for (const directory of directories)
    for (const entry of (await files.list(directory || '.')) ?? []) {
      const name = entry.replace(/\/$/, '');
      if (matchesGlob(pattern, name)) matches.push(directory + name);
    }
  return matches.sort();
}
