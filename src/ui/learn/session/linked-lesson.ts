// Opens a link to a lesson directly in that lesson's sandbox, which saves starting another cluster and a reload.

import { readStored, redirectTo } from '../../../cluster/storage/index.ts';
import { ownPaper } from '../../state/exam-mode.svelte.ts';
import type { LessonCatalog } from './catalog.ts';
import { parseHash } from './lesson-url.ts';

/**
 * Call this before the page reads its sandbox. It gives up once `userSkippedWait` resolves, which happens when storage
 * is slow and the user chooses not to wait. It never rejects: the lesson session tries again, and reports what fails.
 */
export async function enterLinkedLesson(catalog: LessonCatalog, userSkippedWait: Promise<unknown>): Promise<void> {
  const id = parseHash(location.hash)?.id;
  const showsExternalCluster = new URLSearchParams(location.search).has('window');
  if (!id || showsExternalCluster) return;

  // A reload must not wait for the lessons to load.
  const isAlreadyOpen = readStored('lesson-open', '') === id;
  // The page has already read the exam's state from this sandbox, so it is too late to switch to another.
  const isExamSandbox = Boolean(ownPaper);
  if (isAlreadyOpen || isExamSandbox) return;

  try {
    const found = import('./locate.ts').then(({ sandboxForLink }) => sandboxForLink(id, catalog));
    const sandbox = await Promise.race([found, userSkippedWait.then(() => undefined)]);
    if (sandbox) redirectTo(sandbox);
  } catch {
    // The page falls back to the sandbox that the URL names.
  }
}
