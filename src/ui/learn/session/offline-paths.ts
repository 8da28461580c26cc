// Keeps learning paths saved for offline use: the default one, and those that the learner chose to save.

import { reportDownload } from '../../../base/env/download-status.ts';
import { OfflineContent, totalSize } from '../../../cluster/browser/offline-content.ts';
import { importedLessons } from '../../../cluster/storage/index.ts';
import type { PathName } from '../../../lessons/format/format.ts';
import { lessonCatalog } from '../../../lessons/index.ts';
import { maxAutomaticBytes, type OfflinePlan, OfflinePlanner } from '../../../lessons/offline/plan.ts';
import { lessonsOn } from '../../../lessons/paths.ts';
import type { LessonSummary } from './catalog.ts';
import { pathsOf } from './learning-path.ts';

export type Selection = PathName | 'course' | 'imported';
type Lessons = readonly LessonSummary[];

/** What a new learner sees first. A teacher's course has no core path. */
export const defaultSelection = (lessons: Lessons): Selection =>
  pathsOf(lessons).includes('core') ? 'core' : 'course';

export function lessonIdsOf(selection: Selection, lessons: Lessons, imported: Lessons): string[] {
  const selected =
    selection === 'imported' ? imported : lessonsOn(selection === 'course' ? undefined : selection, lessons);
  return selected.map(({ id }) => id);
}

export const isAutomatic = ({ files }: OfflinePlan): boolean => totalSize(files) <= maxAutomaticBytes;

/**
 * Runs at every visit, since an update may change the lessons or their images. Resolves with whether the default path
 * works offline.
 */
export async function keepPathsSaved(base: string, wantsLinux: boolean): Promise<boolean> {
  const [content, lessons] = await Promise.all([OfflineContent.open(base, wantsLinux), lessonCatalog.list()]);
  const chosen = await content.chosen<Selection>();
  const imports = chosen.includes('imported') ? importedLessons.list() : [];
  const imported = lessonCatalog.read(imports).lessons;
  const planner = new OfflinePlanner(content, imports);
  const planOf = (selection: Selection) => planner.plan(lessonIdsOf(selection, lessons, imported));
  const onProgress = (done: number, total: number) => reportDownload({ lessons: done / total });

  const byDefault = await planOf(defaultSelection(lessons));
  if (isAutomatic(byDefault)) await content.save(byDefault.files, { onProgress });
  for (const selection of chosen) await content.save((await planOf(selection)).files, { onProgress });
  return byDefault.unavailable.length === 0 && (await content.missing(byDefault.files)).length === 0;
}
