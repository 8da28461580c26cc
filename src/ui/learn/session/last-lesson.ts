// Finds the lesson that the learner had open when they last left the site.

import { isLessonSandbox, lessonSlot } from '../../../cluster/storage/sandboxes/kinds.ts';
import { currentSandbox, hasShown, lastOpenedSandbox, type Sandbox } from '../../../cluster/storage/sandboxes/list.ts';
import { readSetting } from '../../../cluster/storage/sandboxes/settings.ts';
import { attempt } from '../../../lib/errors.ts';

/** Undefined if this tab has come from a lesson, or if the learner has used another sandbox since. */
export function lastLesson(): { sandbox: Sandbox; lesson: string } | undefined {
  const sandbox = lastOpenedSandbox;
  if (!sandbox || !isLessonSandbox(sandbox) || currentSandbox.isolated || hasShown(lessonSlot)) return undefined;
  const lesson: unknown = attempt(() => JSON.parse(readSetting('drydock/lesson-open', sandbox.id) ?? ''));
  return typeof lesson === 'string' ? { sandbox, lesson } : undefined;
}
