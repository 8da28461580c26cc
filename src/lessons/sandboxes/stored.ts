// Reads and writes a lesson's records in any of the learner's sandboxes.

import { wallNow } from '../../base/env/scaled-clock.ts';
import { baseId } from '../../cluster/learner/imported-id.ts';
import { lessonStateKey, readLessonState } from '../../cluster/learner/lesson-state.ts';
import { lessonKey } from '../../cluster/learner/progress.ts';
import type { Sandbox } from '../../cluster/sandbox/kinds.ts';
import { currentSandbox, lessonProgress, readStored, storedKeys, writeStored } from '../../cluster/storage/index.ts';
import { currentId } from '../progress/former-ids.ts';
import { LessonRecord, type RecordHost } from '../progress/record.ts';
import type { LessonSummary } from '../render/view.ts';

/** Identifies a lesson. `source` is set for an imported one. */
export type LessonName = Pick<LessonSummary, 'id' | 'source' | 'assignment'>;

export const hostIn = (sandbox: string, source?: string): RecordHost => ({
  sandbox,
  source,
  recall: (name) => readStored<unknown>(name, undefined, sandbox),
  keep: (name, value) => writeStored(name, value, sandbox),
  progress: lessonProgress,
  now: wallNow,
});

export const recordIn = (sandbox: string, { id, source }: LessonName): LessonRecord =>
  new LessonRecord(id, hostIn(sandbox, source));

/** A bundled lesson's sandbox may name it by a former ID. */
export const ownerOf = ({ owner = '' }: Sandbox): string => owner.replace(/^[^@]+/, currentId);

/** Whether the sandbox was created for this lesson, with whatever cluster, or copied from one that was. */
export function wasCreatedFor(sandbox: Sandbox, { id, source }: LessonName): boolean {
  if (!ownerOf(sandbox).startsWith(`${baseId(id)}@`)) return false;
  if (!source) return true;
  // An owner does not name a source, but the lesson's state in the sandbox does.
  const prefix = lessonStateKey(lessonKey(id));
  const sources = storedKeys(prefix, sandbox.id)
    .map((name) => name.slice(prefix.length))
    .filter((suffix) => suffix !== '');
  // earlier releases wrote the state only once the lesson had started
  return sources.length === 0 || sources.includes(source);
}

export const lessonsBegunIn = (sandbox: string): string[] =>
  storedKeys(lessonStateKey(''), sandbox).filter((name) => readLessonState(readStored(name, {}, sandbox)).started);

/** Whether an earlier release began several lessons in this sandbox, whose objects may obstruct each other. */
export const isSharedByLessons = (): boolean =>
  !currentSandbox.isolated && lessonsBegunIn(currentSandbox.id).length > 1;
