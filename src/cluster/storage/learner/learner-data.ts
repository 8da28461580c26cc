// The contract between a backup and each kind of data that belongs to the learner.

import type { LessonIds } from './lesson-ids.ts';

/** Maps the ID that a sandbox had where the file was written to its ID here, if it exists here. */
type SandboxIds = (id: string) => string | undefined;

export interface LearnerData {
  /** Everything of this kind, as JSON. Works when storage is full. */
  export(): Promise<unknown>;
  /**
   * Validates and adds what `export` returned in any browser, and resolves with the number of items added or extended.
   * It never removes data, and repeating it adds nothing. Rejects if storage is full.
   */
  merge(offered: unknown, sandboxIds: SandboxIds, lessonIds?: LessonIds): Promise<number>;
}
