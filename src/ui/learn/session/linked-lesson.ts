// Opens a link to a lesson directly in that lesson's sandbox, which saves starting another cluster and a reload.

import { redirectTo } from '../../../cluster/storage/sandboxes/list.ts';
import { ownPaper } from '../../state/exam-mode.svelte.ts';
import { readStored } from '../../state/local-storage.ts';
import type { LessonCatalog } from './catalog.ts';
import { parseHash } from './lesson-url.ts';

/**
 * Call before the page reads its sandbox. Gives up once `skipped` resolves. Never rejects: the session tries again, and
 * reports what fails.
 */
export async function enterLinkedLesson(catalog: LessonCatalog, skipped: Promise<unknown>): Promise<void> {
  const id = parseHash(location.hash)?.id;
  if (!id || new URLSearchParams(location.search).has('window')) return;
  // A reload must not wait for the lessons to load. An exam's state has been read already.
  if (readStored('lesson-open', '') === id || ownPaper) return;
  try {
    const found = import('./locate.ts').then(({ sandboxForLink }) => sandboxForLink(id, catalog));
    const sandbox = await Promise.race([found, skipped.then(() => undefined)]);
    if (sandbox) redirectTo(sandbox);
  } catch {
    // the page starts the sandbox that the URL names
  }
}
