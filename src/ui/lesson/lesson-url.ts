// The URL fragments of lessons:
//
//   #lessons                          the overview
//   #lessons/https://...              the overview, with the URL of a teacher's lessons (lesson-imports.svelte.ts)
//   #lesson/labels-and-selectors/3  the third step of a lesson

import { currentSandbox } from '../../cluster/sandboxes/list.ts';
import { currentId } from '../../lessons/progress/former-ids.ts';

/** A typed URL may not be valid percent-encoding. */
function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/** The lesson and zero-based step in a URL fragment. */
export function parseHash(hash: string): { id: string; step: number | undefined } | undefined {
  const match = /^#lesson\/([^/]+)(?:\/(\d+))?$/.exec(hash);
  return match
    ? { id: currentId(decoded(match[1] ?? '')), step: match[2] ? Number(match[2]) - 1 : undefined }
    : undefined;
}

export const lessonHash = (id: string, step?: number): string =>
  `#lesson/${encodeURIComponent(id)}${step === undefined ? '' : `/${step + 1}`}`;

/** Sandboxes share URLs, so a reload or the Back button may lead to the step that another sandbox showed. */
export const isFromOtherSandbox = (): boolean => (history.state?.sandbox ?? currentSandbox.id) !== currentSandbox.id;

export function setHash(hash: string, newEntry = false): void {
  if (location.hash === hash && (!hash || history.state?.sandbox === currentSandbox.id)) return;
  const state = { sandbox: currentSandbox.id };
  const url = hash || location.pathname + location.search;
  if (newEntry && location.hash !== hash) history.pushState(state, '', url);
  else history.replaceState(state, '', url);
}
