// Returns from a replay to the sandbox that it was opened from.

import { lockNameOf } from '../../../cluster/browser/page-lock.ts';
import { currentSandbox, findSandbox } from '../../../cluster/storage/index.ts';
import { leaveFor, prepareToLeave } from '../../sandboxes/sandboxes.svelte.ts';
import type { Features } from '../../state/features.ts';
import { pause } from '../../state/page-time.ts';

const closingMs = 300;

async function isOpenInAnotherTab(id: string): Promise<boolean> {
  const { held = [] } = await navigator.locks.query();
  return held.some(({ name }) => name === lockNameOf(id));
}

/** Closes this tab if another still runs that sandbox. Rejects if the user chooses to stay. */
export async function leaveReplay(page: Pick<Features, 'files'>): Promise<void> {
  const origin = findSandbox(currentSandbox.previous ?? '');
  if (origin && (await isOpenInAnotherTab(origin.id))) {
    await prepareToLeave(page.files);
    window.close();
    // A browser refuses to close a tab that has a history.
    await pause(closingMs);
  }
  await leaveFor(page, origin?.id);
}
