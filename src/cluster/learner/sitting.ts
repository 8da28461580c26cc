// The exam in a sandbox file, and how it refers to imported tasks.

import { attempt } from '../../base/lib/errors.ts';
import { othersWorkKey } from '../sandbox/kinds.ts';
import type { SandboxContent } from '../sandbox/sandbox-file.ts';
import type { SandboxRecipe } from '../sandbox/sandbox-recipe.ts';
import { baseId, sourceTag } from './imported-id.ts';
import { type ImportedLesson, titleOf, versionsOf } from './imported-lesson.ts';
import { lessonStateKey, lessonStatesIn } from './lesson-state.ts';
import { lessonKey } from './progress.ts';

export const sittingSetting = 'drydock/exam-sitting';
/** The setting of a sandbox file that holds the imported lessons. */
export const lessonsSetting = 'drydock/lessons-imported';

/**
 * The exam sitting in a file. Undefined unless its set-up had finished. `paper` is '' if the file names none.
 * A file can claim no other owner, because that would stand for the learner's consent to run a
 * lesson's or paper's set-up scripts.
 */
export function sittingIn(content: SandboxContent | SandboxRecipe): { paper: string; isMarked: boolean } | undefined {
  if (!('kept' in content)) return undefined;
  const { began, tasks, flagged, isMarked } = attempt(() => JSON.parse(content.kept[sittingSetting] ?? '')) ?? {};
  if (!Number.isFinite(began) || began <= 0 || ![tasks, flagged].every(Array.isArray)) return undefined;
  return { paper: content.owner?.startsWith('exam/') ? content.owner : '', isMarked: Boolean(isMarked) };
}

/** Set in a sandbox whose sitting may be someone else's. Its result is stored only if the learner asks. */
export const othersSittingKey = 'exam-foreign';

/** For a sandbox that may be someone else's: neither its sitting nor its solved tasks count as the learner's. */
export function asOthersWork<T extends SandboxContent | SandboxRecipe>(content: T): T {
  if (!('kept' in content)) return content;
  const kept: Record<string, string> = { ...content.kept, [`drydock/${othersWorkKey}`]: 'true' };
  if (sittingSetting in kept) kept[`drydock/${othersSittingKey}`] = 'true';
  for (const [lesson, state] of lessonStatesIn(kept)) {
    const shown = [...new Set([...state.shown, ...state.passed])];
    kept[`drydock/${lessonStateKey(lesson)}`] = JSON.stringify({ ...state, attempt: undefined, shown });
  }
  return { ...content, kept };
}

/** Identifies an imported task in any browser, which its ID does not. */
export interface TaskOrigin {
  source: string;
  title: string;
  digest: string;
}

export const originOf = (task: ImportedLesson): TaskOrigin => ({
  source: task.source,
  title: titleOf(task),
  digest: sourceTag(task.texts[`${task.root}lesson.md`] ?? ''),
});

/** The task with the same text, or else a revision from the same source. Earlier releases stored no origin. */
export function findTask(list: readonly ImportedLesson[], id: string, origin: TaskOrigin | undefined) {
  if (!origin) return list.find((each) => each.id === id);
  const versions = versionsOf(list, { id, source: origin.source });
  const named = list.filter((each) => baseId(each.id) === baseId(id));
  return (
    [...versions, ...named].find((each) => originOf(each).digest === origin.digest) ??
    versions.find((each) => titleOf(each) === origin.title)
  );
}

/** The imported lessons that have state or files in a sandbox, or are tasks of its sitting. */
export function lessonsUsedIn(settings: Record<string, string>, list: readonly ImportedLesson[]): ImportedLesson[] {
  const read = (key: string) => attempt(() => JSON.parse(settings[key] ?? '')) ?? {};
  const { tasks, origins } = read(sittingSetting);
  const examTasks = Array.isArray(tasks) ? tasks.map((id) => findTask(list, id, origins?.[id])) : [];
  const fileOwners = Object.values(read('drydock/lesson-files'));
  const hasState = ({ id, source }: ImportedLesson) => `drydock/${lessonStateKey(lessonKey(id, source))}` in settings;
  return list.filter((each) => hasState(each) || fileOwners.includes(each.id) || examTasks.includes(each));
}
