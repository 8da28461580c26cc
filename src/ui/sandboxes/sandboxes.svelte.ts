// The list of sandboxes as reactive state, and navigation between them.

import { createSubscriber } from 'svelte/reactivity';
import { isLessonSandbox, type Sandbox } from '../../cluster/sandbox/kinds.ts';
import {
  currentSandbox,
  listSandboxes,
  loadPage,
  sandboxUrl,
  switchSandbox,
  unsaved,
  watchSandboxes,
} from '../../cluster/storage/index.ts';
import type { Features } from '../state/features.ts';

const subscribe = createSubscriber(watchSandboxes);

export const sandboxes = {
  /** The current one first, even if storage is blocked; then the most recently opened. */
  get all(): [Sandbox, ...Sandbox[]] {
    subscribe();
    const listed = listSandboxes();
    const isCurrent = ({ id }: Sandbox) => id === currentSandbox.id;
    return [listed.find(isCurrent) ?? currentSandbox, ...listed.filter((each) => !isCurrent(each))];
  },

  /** Leaves out lessons' sandboxes, which Learn lists, except the current one and the one it was opened from. */
  get inMenu(): Sandbox[] {
    const [current, ...others] = this.all;
    return [current, ...others.filter((each) => !isLessonSandbox(each) || each.id === current.previous)];
  },

  get currentTitle(): string {
    return this.all[0].title;
  },
};

/** Rejects if edits cannot be stored and the user chooses to stay. */
export async function prepareToLeave(files: Features['files']): Promise<void> {
  await files.flush();
  const warning = 'Your latest edits may not be stored, and would then be lost. Leave this sandbox anyway?';
  if (files.storageFailed && !confirm(warning)) throw new Error('download the unsaved files from the editor first');
  if (!(await unsaved.flush()) && !confirm('Your latest progress is not stored, and would be lost. Leave anyway?'))
    throw new Error('back up your progress first');
  // A node that cannot flush its volumes must not keep the user here.
  await import('../../cluster/storage/operations.ts').then(({ flushRunning }) => flushRunning()).catch(() => {});
}

/** Stores pending edits, then loads the page with another sandbox, or with the home sandbox. */
export async function leaveFor(
  { files }: Pick<Features, 'files'>,
  id: string | undefined,
  hash = '',
  { replace, isCancelled }: { replace?: boolean; isCancelled?: () => boolean } = {},
): Promise<undefined> {
  await prepareToLeave(files);
  if (isCancelled?.()) return;
  // An embedded page changes neither what new tabs open nor the history of its host.
  if (id && window !== top) await loadPage(sandboxUrl(id, hash), true);
  else await switchSandbox(id, hash, replace);
}
