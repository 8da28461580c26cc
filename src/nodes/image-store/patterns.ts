// Paths, and the patterns of .dockerignore. A clean path has no leading slash; the root is "".

import { absolute } from '../../base/files/path.ts';
import { compileGlob } from '../../base/lib/glob.ts';

export const cleanPath = (path: string): string => absolute(path, '/').slice(1);

export const parentOf = (path: string): string => path.slice(0, Math.max(0, path.lastIndexOf('/')));
export const baseName = (path: string): string => path.slice(path.lastIndexOf('/') + 1);

/** Whether a path is excluded by the lines of a .dockerignore file. The last matching line decides. */
export function ignoreMatcher(lines: readonly string[]): (path: string) => boolean {
  const orBelow = true;
  const rules = lines
    .filter((line) => !line.startsWith('#'))
    .map((line) => line.trim())
    .filter(Boolean)
    .map((line) => ({
      excludes: !line.startsWith('!'),
      matches: compileGlob(cleanPath(line.replace(/^!\s*/, '')), 'docker', orBelow),
    }));
  return (path) => rules.findLast(({ matches }) => matches(path))?.excludes ?? false;
}
