// The scenario from 0.5 on: the term of from-5b7677c.ts with its backup, a graded submission, address files, a course,
// and, up to 0.6, lessons in shared sandboxes.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { backUp } from './backup.ts';
import { commandOf } from './build-release.ts';
import { type CourseFeatures, courseHost, upgradeCourse, writeCourse } from './course.ts';
import { type Coursework, submissionFile } from './coursework.ts';
import { upgradeTerm, writeProfile } from './from-5b7677c.ts';
import { currentCommand, drydock, serving } from './processes.ts';
import type { Scenario, Setup } from './scenario.ts';
import { type SharedLesson, upgradeSharedLessons, writeSharedLessons } from './shared-lessons.ts';
import { expect, log } from './tab.ts';

/** What differs between the releases. */
interface Release {
  course: CourseFeatures;
  coursework: Coursework;
  /** Only up to 0.6. */
  sharedLessons?: SharedLesson[];
}

const files = { backup: 'term.backup', grades: 'grades.csv' };

const grade = (command: string, { profile }: Setup) =>
  drydock(command, 'grade', join(profile, submissionFile), '--first-seed=1', '--stage=reconcile', '--output=csv');

/** Without the profile's path and the last column's version. */
const comparable = (csv: string) => csv.replace(/[^,]*submission\.json"?|,[\d.]+(?=\r?$)/gm, '');

async function write(setup: Setup, { course, coursework, sharedLessons }: Release): Promise<void> {
  const { profile, oldBuild } = setup;
  const command = commandOf(oldBuild);
  await writeCourse(setup, command, course);
  if (sharedLessons) await writeSharedLessons(setup, sharedLessons);
  await serving({ ...setup, build: oldBuild, command, isClass: true }, async (url, output) =>
    backUp(await writeProfile(setup, url, output, coursework), profile, files.backup),
  );
  writeFileSync(join(profile, files.grades), grade(command, setup));
}

async function upgrade(setup: Setup, { course, coursework, sharedLessons }: Release): Promise<void> {
  const { profile, port, newBuild } = setup;
  await serving({ ...setup, build: newBuild, isClass: true }, (_, output) =>
    expect.poll(output).toContain(`Work from earlier runs may still be at http://${courseHost}:${port}/`),
  );
  const grades = grade(currentCommand, setup);
  expect(comparable(grades)).toBe(comparable(readFileSync(join(profile, files.grades), 'utf8')));
  expect(grades).toMatch(/^Ada,.*,passed,/m);
  log('address files and grades are intact');
  await upgradeCourse(setup, course);
  if (sharedLessons) await upgradeSharedLessons(setup, sharedLessons);
  await upgradeTerm(setup, coursework, join(profile, files.backup));
}

export const withCourse = (release: Release): Scenario => ({
  usesCommand: true,
  write: (setup) => write(setup, release),
  upgrades: { closed: (setup) => upgrade(setup, release) },
});
