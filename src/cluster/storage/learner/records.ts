// The database of this tab's learner, which holds everything of theirs but the disks and files of their sandboxes.
// Until `openStorage` has run, as in a figure, the records are only in memory.

import type { ImportedLesson } from '../../learner/imported-lesson.ts';
import type { ProgramRecord } from '../../learner/program.ts';
import type { LessonProgress } from '../../learner/progress.ts';
import type { ReviewResults } from '../../learner/reviews.ts';
import type { Sandbox } from '../../sandbox/kinds.ts';
import { changesOf, Database, type Change as DatabaseChange } from '../database.ts';

export type LearnerSchema = {
  /** By name: see settings.ts. */
  settings: unknown;
  /** By `lessonKey`, like `reviews`. */
  lessons: LessonProgress;
  reviews: ReviewResults;
  /** By the result's ID. */
  examResults: object;
  /** By assignment. */
  programs: ProgramRecord;
  /** By the lesson's ID. */
  importedLessons: ImportedLesson;
  /** By the sandbox's ID: the list entries. */
  sandboxes: Sandbox;
  /** By the sandbox's ID, a space and the setting's key. */
  sandboxSettings: string;
  /** By the sandbox's ID: written before its first byte, and deleted after its last. */
  claims: true;
};

export type LearnerDatabase = Database<LearnerSchema>;
export type Change = DatabaseChange<LearnerSchema>;

export const learnerStores = [
  'settings',
  'lessons',
  'reviews',
  'examResults',
  'programs',
  'importedLessons',
  'sandboxes',
  'sandboxSettings',
  'claims',
] as const;

export const records: LearnerDatabase = new Database(learnerStores);

export const { put, update } = changesOf<LearnerSchema>();

/** The changes that are only in this tab. */
export const unsaved = {
  /** Why they could not be stored. Undefined if nothing has failed. */
  failure: (): unknown => records.failure,
  /** Tries to store them, and resolves with whether that succeeded. */
  flush: (): Promise<boolean> => records.flush(),
  /** Calls back when `failure` changes, until the returned function is called. */
  watch: (callback: () => void): (() => void) => records.subscribe((address) => address ?? callback()),
};

export const hasPrograms = (): boolean => records.entries('programs').length > 0;

/** Runs `work` on the latest records, while no other tab does. */
export const exclusively = <T>(work: () => Promise<T>): Promise<T> => records.exclusively(work);

/** Calls back with the key of each record in a store that any tab changes. */
export const watchStore = (store: keyof LearnerSchema, callback: (key: string, isOwn: boolean) => void): (() => void) =>
  records.subscribe((address, isOwn) => address?.[0] === store && callback(address[1], isOwn));
