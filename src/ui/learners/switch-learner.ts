// Gives this tab to another learner.

import { loadPage, sandboxUrl } from '../../cluster/storage/index.ts';
import { addGuest, addLearner, selectLearner } from '../../cluster/storage/operations.ts';
import { prepareToLeave } from '../sandboxes/sandboxes.svelte.ts';
import type { Features } from '../state/features.ts';

export const maxNameLength = 80;

/** A learner of this browser, someone new, or a guest. Only a guest's name may be empty. */
export type Choice = { name: string } & ({ kind: 'listed'; id: string } | { kind: 'new' | 'guest' });

/** Rejects if a new learner cannot be stored. */
export async function idOf(choice: Choice): Promise<string> {
  if (choice.kind === 'listed') return choice.id;
  return choice.kind === 'new' ? addLearner(choice.name) : addGuest(choice.name);
}

/** Stores pending edits, then loads the page for that learner. */
export async function switchLearner(files: Features['files'], choice: Choice, hash = ''): Promise<undefined> {
  await prepareToLeave(files);
  selectLearner(await idOf(choice));
  await loadPage(sandboxUrl(undefined, hash), true);
}
