// Records every dynamic import that fails to download, so that `{#await import()}` blocks and event handlers need no
// error branch of their own. Browsers may cache such a failure until the page is reloaded, so entries are never
// removed.

import { SvelteMap, SvelteSet } from 'svelte/reactivity';
import { scriptProblem } from '../../base/env/script-problem.ts';
import { attempt, messageOf } from '../../base/lib/errors.ts';

/** The messages of Chromium and Firefox, of WebKit, and of Vite's preloader. There is no error type to test for. */
const importFailure = /dynamically imported module|Importing a module script failed|Unable to preload CSS/;
const trailingUrl = /\S*\/\S+$/;
const fileInUrl = /(?<file>[^/?]+)(\?.*)?$/;

/** File names. WebKit does not report one, which is recorded as ''. */
export const loadFailures = new SvelteSet<string>();

/** Why each file failed to load, by file name, if the host still fails to send the file. */
export const loadFailureCauses = new SvelteMap<string, string>();

let hasUnsavedEdits = async () => false;

function recordFile(url = ''): void {
  const file = fileInUrl.exec(url)?.groups?.file ?? '';
  if (file && !loadFailures.has(file))
    void scriptProblem(url).then((cause) => cause && loadFailureCauses.set(file, cause));
  loadFailures.add(file);
}

function record(error: unknown): void {
  const message = messageOf(error);
  if (importFailure.test(message)) recordFile(trailingUrl.exec(message)?.[0]);
}

/** Starts recording, for the life of the page. */
export function watchLoadFailures(): void {
  // The page's own style sheets have loaded or failed before its script runs.
  for (const { sheet, href } of document.querySelectorAll<HTMLLinkElement>('link[href^="./assets/"][rel=stylesheet]'))
    if (!attempt(() => sheet?.cssRules.length)) recordFile(href);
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
