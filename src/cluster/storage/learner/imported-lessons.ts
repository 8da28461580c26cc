// Stores the learner's imported lessons.

import type { ImportedLesson } from '../../learner/imported-lesson.ts';
import { type Change, type LearnerDatabase, put, records, watchStore } from './records.ts';

type List = readonly ImportedLesson[];

/** In the order of their first import. */
export const listImportedLessons = (database: LearnerDatabase = records): List =>
  database
    .entries('importedLessons')
    .map(([, lesson]) => lesson)
    .sort((a, b) => a.position - b.position);

export const replacingLessons = (before: List, after: List): Change[] => [
  ...before.filter((each) => !after.includes(each)).map(({ id }) => put('importedLessons', id, undefined)),
  ...after.filter((each) => !before.includes(each)).map((each) => put('importedLessons', each.id, each)),
];

export const importedLessons = {
  list: (): List => listImportedLessons(),

  /** Resolves with whether the change is stored. It is made either way. */
  change: (change: (lessons: List) => List): Promise<boolean> =>
    records.exclusively(() => {
      const before = listImportedLessons();
      records.write(...replacingLessons(before, change(before)));
      return records.flush();
    }, ['importedLessons']),

  watch: (callback: () => void): (() => void) => watchStore('importedLessons', callback),
};
