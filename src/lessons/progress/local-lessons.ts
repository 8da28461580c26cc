// Assigns the entries of a progress file to the teacher's lessons. The IDs cannot simply be compared: those of imported
// lessons with one folder name depend on the order of import.

import { baseId, sourceTag } from '../../cluster/learner/imported-id.ts';
import type { LessonSummary } from '../render/view.ts';
import { currentId } from './former-ids.ts';
import type { LessonEntry } from './progress-file.ts';

/** A lesson to which the entry may belong. */
interface Candidate {
  entry: LessonEntry;
  lesson: LessonSummary;
  score: number;
  /** The entry has the lesson's title or source, or does not say which it has. */
  isAlike: boolean;
}

function candidatesFor(entry: LessonEntry, lessons: readonly LessonSummary[]): Candidate[] {
  const id = currentId(entry.key);
  const named = lessons.filter((lesson) => baseId(currentId(lesson.id)) === baseId(id));
  return named.flatMap((lesson) => {
    const sameTitle = entry.title === lesson.title;
    const sameSource = entry.source === sourceTag(lesson.source ?? '');
    const sameId = id === currentId(lesson.id);
    const looksDifferent = entry.title !== undefined && !sameTitle && !sameSource;
    const isOnlyMatch = sameId && named.length === 1;
    if (looksDifferent && !isOnlyMatch) return [];

    // Each criterion outweighs the later ones together.
    let score = 0;
    if (sameTitle) score += 4;
    if (sameSource) score += 2;
    if (sameId) score += 1;
    return { entry, lesson, score, isAlike: sameTitle || sameSource || (sameId && !looksDifferent) };
  });
}

/** The lesson of each entry that has one. A lesson that the student imported twice gets both entries. */
export function localLessons(
  entries: readonly LessonEntry[],
  lessons: readonly LessonSummary[],
): Map<LessonEntry, LessonSummary> {
  const candidates = entries.flatMap((entry) => candidatesFor(entry, lessons)).sort((a, b) => b.score - a.score);
  const assigned = new Map<LessonEntry, LessonSummary>();
  const taken = new Set<LessonSummary>();
  for (const { entry, lesson } of candidates) {
    if (assigned.has(entry) || taken.has(lesson)) continue;
    assigned.set(entry, lesson);
    taken.add(lesson);
  }
  for (const { entry, lesson, isAlike } of candidates) if (isAlike && !assigned.has(entry)) assigned.set(entry, lesson);
  return assigned;
}
