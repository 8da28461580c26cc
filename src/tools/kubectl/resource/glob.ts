// Glob patterns that kubectl and kustomize expand themselves. Unlike the shell's, they match hidden files.

import { matchesGlob } from '../../../base/lib/glob.ts';
import type { KubectlFiles } from '../io.ts';

const parentAndLastSegment = /^(?<parent>.*\/)?(?<pattern>[^/]+)\/*$/s;

const globCharacter = /[*?[]/;

/** The existing paths that match, sorted. */
export async function expandGlob(files: KubectlFiles, glob: string): Promise<string[]> {
  const { parent = '', pattern = '' } = parentAndLastSegment.exec(glob)?.groups ?? {};
  const directories = globCharacter.test(parent)
    ? (await expandGlob(files, parent)).map((path) => `${path}/`)
    : [parent];
  const matches: string[] = [];
  for (const directory of directories)
    for (const entry of (await files.list(directory || '.')) ?? []) {
      const name = entry.replace(/\/$/, '');
      if (matchesGlob(pattern, name, 'go')) matches.push(directory + name);
    }
  return matches.sort();
}
