// What the runner reads from Git.

import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { copyTree } from '../lib/copy.mjs';
import { root } from '../lib/run.mjs';

export const git = (cwd: string, ...args: string[]): string =>
  execFileSync('git', args, { cwd, encoding: 'utf8', stdio: 'pipe', maxBuffer: 2 ** 28 });

const pathsIn = (output: string) => [...new Set(output.split('\0').filter(Boolean))];

export const untrackedFiles = (cwd: string): string[] =>
  pathsIn(git(cwd, 'ls-files', '-z', '--others', '--exclude-standard'));

/** Makes a fresh clone that also has the uncommitted changes and untracked files. */
export function cloneWithChanges(target: string, cwd = root): void {
  git(cwd, 'clone', '--shared', '--no-checkout', '.', target);
  git(target, 'read-tree', 'HEAD');
  for (const file of [...pathsIn(git(cwd, 'ls-files', '-z')), ...untrackedFiles(cwd)])
    copyTree(join(cwd, file), join(target, file), existsSync);
}

/** The files that differ from `revision`, committed or not. Includes deleted and untracked files. */
export const changedSince = (revision: string, cwd = root): string[] => [
  ...pathsIn(git(cwd, 'diff', '-z', '--name-only', '--no-renames', revision, '--')),
  ...untrackedFiles(cwd),
];

/** The files with uncommitted changes, then those that the last `count` commits changed, newest first. */
export const recentlyChanged = (count: number, cwd = root): string[] => [
  ...new Set([
    ...changedSince('HEAD', cwd),
    ...pathsIn(git(cwd, 'log', '-z', `-${count}`, '--name-only', '--format=')),
  ]),
];

/** The number of commits up to HEAD, so that each commit has the next number. 0 outside a clone. */
export function commitNumber(cwd = root): number {
  try {
    return Number(git(cwd, 'rev-list', '--count', 'HEAD'));
  } catch {
    return 0;
  }
}
