// Opens a browser profile written by a released build with the current one.
// See docs/contributing/testing.md.
//
//   --from=RELEASE              a commit or version from releases.ts (default: all)
//   --old=FOLDER, --new=FOLDER  existing builds, in place of one from the Git history and of dist
//   --browser=NAME              chromium or firefox (default: both)
//   --old-tab=STATE             closed, or open to keep a tab of 0.3 running (default: both)
//   --profiles=FOLDER           keeps the old profiles for later runs; --write-only stops once they are written
//   --no-restore                does not restore the backup
//   --port=N                    the port of both builds; the backup is restored on the next one

import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inspect, parseArgs } from 'node:util';
import { firefoxPath } from '../../../scripts/lib/browsers.ts';
import { copyTree } from '../../../scripts/lib/copy.mjs';
import { Tally } from '../../../scripts/lib/tally.ts';
import { buildRelease } from './build-release.ts';
import { submitProgram } from './coursework.ts';
import { inLearnerSandboxes } from './coursework-in-learner-sandboxes.ts';
import { inLessonSandboxes } from './coursework-in-lesson-sandboxes.ts';
import { from5b7677c } from './from-5b7677c.ts';
import { from471e030 } from './from-471e030.ts';
import { inLearnerDatabase, inLocalStorage } from './old-storage.ts';
import { browserNames, browsing } from './processes.ts';
import { type ReleasedCommit, releases } from './releases.ts';
import type { Scenario, Setup } from './scenario.ts';
import { halfFinished, ownClaim, ownNamespace } from './shared-lessons.ts';
import { entryScriptOf } from './tab.ts';
import { withCourse } from './with-course.ts';

const firstRelease = releases[0].commit;
const from05 = withCourse({
  course: { sittingFormat: 2 },
  coursework: inLearnerSandboxes(submitProgram),
  sharedLessons: [ownNamespace('exercise-administer-the-tenants')],
});
const from06 = withCourse({
  course: { sittingFormat: 3 },
  coursework: inLearnerSandboxes(submitProgram),
  sharedLessons: [ownNamespace('exercise-write-a-tenants-limits'), ownClaim, halfFinished],
});
const courseOf07 = { sittingFormat: 4, hasLessonSandboxes: true, hasExtraTime: true };
const scenarios: Record<ReleasedCommit, Scenario> = {
  '471e030': from471e030,
  '5b7677c': from5b7677c,
  '5e35a364': from05,
  a737a186: from06,
  '6e5f1c1c': from06,
  '775a5a03': withCourse({
    course: courseOf07,
    coursework: inLessonSandboxes(inLocalStorage),
  }),
  '754a2b938': {
    ...withCourse({ course: courseOf07, coursework: inLessonSandboxes(inLearnerDatabase, { asksWho: true }) }),
    oldStorage: inLearnerDatabase,
  },
};
const releaseNames = new Set<string>(releases.flatMap(({ version, commit }) => [version, commit]));
const choices = { from: [...releaseNames], browser: browserNames, 'old-tab': ['closed', 'open'] };

const { values } = parseArgs({
  options: {
    from: { type: 'string', multiple: true },
    old: { type: 'string' },
    new: { type: 'string', default: 'dist' },
    profiles: { type: 'string' },
    'write-only': { type: 'boolean' },
    'no-restore': { type: 'boolean' },
    port: { type: 'string', default: '4176' },
    browser: { type: 'string', multiple: true, default: choices.browser },
    'old-tab': { type: 'string', multiple: true, default: choices['old-tab'] },
  },
});

for (const flag of ['from', 'browser', 'old-tab'] as const)
  if (values[flag]?.some((value) => !choices[flag].includes(value)))
    throw new Error(`--${flag} must be ${choices[flag].join(' or ')}`);
if (values.browser.includes('firefox') && !firefoxPath)
  throw new Error('Firefox is not installed: set FIREFOX_PATH, or pass --browser=chromium');
for (const build of [values.new, values.old])
  if (build && !existsSync(join(build, 'index.html'))) throw new Error(`${build} has no built page: run npm run build`);

const upgradesOf = (release: ReleasedCommit) =>
  Object.entries(scenarios[release].upgrades).filter(([tab]) => values['old-tab'].includes(tab));
/** A version that was released twice stands for its later commit. */
const commitOf = (name: string) =>
  releases.findLast(({ version, commit }) => name === version || name === commit)!.commit;
const requested = values.from?.map(commitOf) ?? (values.old ? [firstRelease] : releases.map(({ commit }) => commit));
const selected = requested.filter((release) => upgradesOf(release).length > 0);
if (selected.length === 0) throw new Error(`${requested} has no scenario with --old-tab=${values['old-tab']}`);
if (values.old && selected.length > 1) throw new Error('--old is the build of one release: pass --from only once');

const tally = new Tally();
const scratch = mkdtempSync(join(tmpdir(), 'drydock-upgrade-'));
process.on('exit', () => rmSync(scratch, { recursive: true, force: true }));
for (const release of selected) {
  const oldBuild = values.old ?? (await buildRelease(release, values.new, scenarios[release].usesCommand));
  const hasSamePage = entryScriptOf(oldBuild) === entryScriptOf(values.new);
  if (hasSamePage) tally.skip(`waiting for tabs of ${release}`, 'not applicable: both builds have the same page');
  for (const name of values.browser) {
    const run = (profile: string, work: (setup: Setup) => Promise<void>) =>
      browsing(name, profile, (browser) =>
        work({
          browser,
          profile,
          oldBuild,
          oldStorage: scenarios[release].oldStorage ?? inLocalStorage,
          newBuild: values.new,
          hasSamePage,
          port: Number(values.port),
          restores: !values['no-restore'],
        }),
      );
    const suffix = release === firstRelease ? '' : `-${release}`;
    const written = join(values.profiles ?? scratch, `${name}-${values.port}${suffix}`);
    if (!existsSync(written)) {
      console.log(`${name}: writing a profile with ${release}`);
      const draft = mkdtempSync(join(scratch, name));
      await run(draft, scenarios[release].write);
      // The lock is a dangling link.
      copyTree(draft, written, existsSync);
    }
    for (const [tab, upgrade] of values['write-only'] ? [] : upgradesOf(release)) {
      console.log(`${name}: upgrading from ${release} with the old tab ${tab}`);
      const copy = mkdtempSync(join(scratch, name));
      copyTree(written, copy);
      const title = `${name} from ${release}, old tab ${tab}`;
      await run(copy, upgrade).then(
        () => tally.record(true, title),
        (error) => tally.record(false, `${title}\n${inspect(error)}`),
      );
    }
  }
}
if (values['no-restore']) tally.skip('restoring the backup', 'runs in the release tier');
if (!values['write-only']) process.exitCode = tally.finish();
