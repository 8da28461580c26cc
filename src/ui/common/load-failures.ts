// Records every dynamic import that fails to download, so that `{#await import()}` blocks and event handlers need no
// error branch of their own. Browsers may cache such a failure until the page is reloaded, so entries are never
// removed.

import { SvelteSet } from 'svelte/reactivity';
import { messageOf } from '../../lib/errors.ts';

/** The messages of Chromium and Firefox, of WebKit, and of Vite's preloader. There is no error type to test for. */
const importFailure = /dynamically imported module|Importing a module script failed|Unable to preload CSS/;

/** File names. WebKit does not report one, which is recorded as ''. */
export const loadFailures = new SvelteSet<string>();

let hasUnsavedEdits = async () => false;

function record(error: unknown): void {
  const message = messageOf(error);
  if (importFailure.test(message)) loadFailures.add(/\/([^/?\s]+)(\?\S*)?$/.exec(message)?.[1] ?? '');
}

/** Starts recording, for the life of the page. */
export function watchLoadFailures(): void {
  // A build also reports the failures that their caller catches. The dev server has no such event.
  addEventListener('vite:preloadError', (event) => 'payload' in event && record(event.payload));
  addEventListener('unhandledrejection', ({ reason }) => record(reason));
}

/** Sets the check that `reload` runs first. */
export function guardReload(check: typeof hasUnsavedEdits): void {
  hasUnsavedEdits = check;
}

export async function reload(): Promise<void> {
  const warning = 'Some of your edits could not be stored and will be lost. Reload anyway?';
  if (!(await hasUnsavedEdits()) || confirm(warning)) location.reload();
}
