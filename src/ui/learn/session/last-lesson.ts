// Finds the lesson that the learner had open when they last left the site.

import { isLessonSandbox, lessonSlot, type Sandbox } from '../../../cluster/sandbox/kinds.ts';
import { currentSandbox, hasShown, lastOpenedSandbox, readStored } from '../../../cluster/storage/index.ts';

/** Undefined if this tab has come from a lesson, or if the learner has used another sandbox since. */
export function lastLesson(): { sandbox: Sandbox; lesson: string } | undefined {
  const sandbox = lastOpenedSandbox;
  if (!sandbox || !isLessonSandbox(sandbox) || currentSandbox.isolated || hasShown(lessonSlot)) return undefined;
  const lesson = readStored<unknown>('lesson-open', undefined, sandbox.id);
  return typeof lesson === 'string' ? { sandbox, lesson } : undefined;
}
