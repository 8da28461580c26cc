// The learner's data as it travels in a backup or an old sandbox file, and how it is added to a learner's database.
//
// Invariant: adding never removes anything, and adding the same data again changes nothing.

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import { fieldsOf, readMap } from '../../learner/fields.ts';
import { type ImportedLesson, mergeLessons, readRecords as readLessons } from '../../learner/imported-lesson.ts';
import { localLessonIds } from '../../learner/lesson-ids.ts';
import { mergePrograms, type ProgramRecord, readRecords as readPrograms } from '../../learner/program.ts';
import type { LessonProgress } from '../../learner/progress.ts';
import { readLessonProgress, readReviews } from '../../learner/read-progress.ts';
import type { ReviewResults } from '../../learner/reviews.ts';
import { listImportedLessons, replacingLessons } from './imported-lessons.ts';
import { addingResults, type ExamResults, readExamResults } from './merge-results.ts';
import { addingProgress, addingReviews } from './progress.ts';
import { type Change, type LearnerDatabase, put, records } from './records.ts';
import { isValidSetting, localSettings, type SettingName, settingNames } from './settings.ts';

export interface LearnerData {
  settings: Partial<Record<SettingName, unknown>>;
  /** By `lessonKey`, like `reviews`. */
  lessons: Record<string, LessonProgress>;
  reviews: Record<string, ReviewResults>;
  examResults: ExamResults;
  programs: ProgramRecord[];
  importedLessons: readonly ImportedLesson[];
}

const portableNames = settingNames.filter((name) => !localSettings.includes(name));

/** The valid settings among `values`. */
export const pickSettings = (values: Record<string, unknown>, names = portableNames): LearnerData['settings'] =>
  Object.fromEntries(names.filter((name) => isValidSetting(name, values[name])).map((name) => [name, values[name]]));

/** Reads only the well-typed values. Throws if the programs are damaged. */
export function readLearnerData(stored: unknown): LearnerData {
  const { settings, lessons, reviews, examResults, programs = [], importedLessons } = fieldsOf(stored);
  return {
    settings: pickSettings(fieldsOf(settings)),
    lessons: readMap(lessons, readLessonProgress),
    reviews: readMap(reviews, readReviews),
    examResults: readExamResults(examResults),
    programs: readPrograms(programs),
    importedLessons: readLessons(importedLessons),
  };
}

export const noLearnerData: LearnerData = readLearnerData(undefined);

export const exportLearnerData = (programs: ProgramRecord[]): LearnerData => ({
  settings: pickSettings(Object.fromEntries(records.entries('settings'))),
  lessons: Object.fromEntries(records.entries('lessons')),
  reviews: Object.fromEntries(records.entries('reviews')),
  examResults: Object.fromEntries(records.entries('examResults')),
  programs,
  importedLessons: listImportedLessons(),
});

/** Maps the ID that a sandbox had where the data was written to its ID here, if it exists here. */
export type SandboxIds = (id: string) => string | undefined;

function withSandboxIds({ attempts, current }: LessonProgress, sandboxIds: SandboxIds): LessonProgress {
  const moved = Object.entries(attempts).map(([id, progress]) => {
    const { value, time } = progress.bookmark;
    const sandbox = sandboxIds(value.sandbox) ?? '';
    // A restored copy of a sandbox must not win the tie with the original that is here.
    const bookmark = { value: { ...value, sandbox }, time: sandbox === value.sandbox ? time : Math.max(0, time - 1) };
    return [id, { ...progress, bookmark }];
  });
  return { attempts: Object.fromEntries(moved), current };
}

/** Settings cannot be combined, so the learner's own value stays. One who has left a class does not rejoin it. */
function addingSettings(database: LearnerDatabase, offered: LearnerData['settings']): Change[] {
  const has = (name: string) => database.get('settings', name) !== undefined;
  return Object.entries(offered)
    .filter(([name]) => !has(name) && !(name === 'class' && has('class/former')))
    .map(([name, value]) => put('settings', name, value));
}

/** The changes that add `offered` to a database, by kind. A kind that has nothing new has none. */
export function addingLearnerData(
  offered: LearnerData,
  sandboxIds: SandboxIds,
  database: LearnerDatabase = records,
): Record<keyof LearnerData, Change[]> {
  const ownLessons = listImportedLessons(database);
  const { ids, keys } = localLessonIds(offered.importedLessons, ownLessons);
  const localKey = (lesson: string) => keys.get(lesson) ?? lesson;
  const isNew = ({ address, apply }: Change) => !deepEqual(apply(database.get(...address)), database.get(...address));
  const programs = offered.programs.map((program) => {
    const own = database.get('programs', program.assignment);
    return put('programs', program.assignment, mergePrograms(own, program, sandboxIds, ids));
  });
  return {
    importedLessons: replacingLessons(ownLessons, mergeLessons(ownLessons, offered.importedLessons)),
    lessons: Object.entries(offered.lessons)
      .map(([lesson, progress]) => addingProgress(localKey(lesson), withSandboxIds(progress, sandboxIds)))
      .filter(isNew),
    reviews: Object.entries(offered.reviews)
      .filter(([, results]) => Object.keys(results).length > 0)
      .map(([lesson, results]) => addingReviews(localKey(lesson), results))
      .filter(isNew),
    programs: programs.filter(isNew),
    examResults: addingResults(database, offered.examResults),
    settings: addingSettings(database, offered.settings),
  };
}

/** Adds all of the data in one transaction, and resolves with the kinds that grew. Rejects if storage is full. */
export function addLearnerData(offered: LearnerData, sandboxIds: SandboxIds): Promise<(keyof LearnerData)[]> {
  return records.exclusively(async () => {
    const changes = addingLearnerData(offered, sandboxIds);
    await records.commit(Object.values(changes).flat());
    return (Object.keys(changes) as (keyof LearnerData)[]).filter((kind) => changes[kind].length > 0);
  });
}
