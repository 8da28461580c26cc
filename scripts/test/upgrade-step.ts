// The step that opens a release's browser profile with the current build.

import { spawnSync } from 'node:child_process';
import { releases } from '../../test/compatibility/upgrade/releases.ts';
import { firefoxPath } from '../lib/browsers.ts';
import { root } from '../lib/run.mjs';
import type { Step } from './step.ts';

export const releasedCommits: string[] = releases.map(({ commit }) => commit);
export const lastRelease = releasedCommits.at(-1)!;

export const upgradeStep = (release: string, browser: string, ...flags: string[]): Omit<Step, 'name' | 'tiers'> => ({
  command: [
    'test/compatibility/upgrade/run.ts',
    `--from=${release}`,
    `--browser=${browser}`,
    '--port={port}',
    ...flags,
  ],
  after: ['build'],
  // the first step builds the release into the cache
  lock: release,
  needsBrowser: true,
  skip() {
    if (browser === 'firefox' && !firefoxPath) return 'Firefox is not installed';
    const { status } = spawnSync('git', ['cat-file', '-e', `${release}^{commit}`], { cwd: root });
    return status === 0 ? undefined : `the Git history lacks ${release}`;
  },
});
