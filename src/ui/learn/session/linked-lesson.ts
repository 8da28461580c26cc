// Opens a link to a lesson directly in that lesson's sandbox.

import { ownPaper } from '../../state/exam-mode.svelte.ts';
import { readStored } from '../../state/local-storage.ts';
import type { LessonCatalog } from './catalog.ts';
import { parseHash } from './lesson-url.ts';

/** Call before the page reads its sandbox. Never rejects: the session tries again, and reports what fails. */
export async function enterLinkedLesson(catalog: LessonCatalog): Promise<void> {
  const id = parseHash(location.hash)?.id;
  if (!id || new URLSearchParams(location.search).has('window')) return;
  // A reload must not wait for the lessons to load. An exam's state has been read already.
  if (readStored('lesson-open', '') === id || ownPaper) return;
  await import('./locate.ts').then(({ redirectToLesson }) => redirectToLesson(id, catalog)).catch(() => {});
}
