// The URL fragments of lessons:
//
//   #lessons                          the course in Learn, next to #assignments, #exams, #teaching and #review
//   #lessons/https://...              the course, with the URL of a teacher's lessons (lesson-imports.svelte.ts)
//   #lesson/probes/recap              a step of a lesson, by name
//   #lesson/probes/3                  a step by number

import { currentId } from '../../../lessons/progress/former-ids.ts';
import type { StepLink } from '../../../lessons/render/step-links.ts';

export const places = ['lessons', 'assignments', 'exams', 'teaching', 'review'] as const;
export type Place = (typeof places)[number];

const lessonFragment = /^#lesson\/(?<id>[^/]+)(?:\/(?<step>[^/]+))?\/?$/;

/** A typed URL may not be valid percent-encoding. */
function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/** The lesson in a URL fragment, and its step's name or number. */
export function parseHash(hash: string): { id: string; step: string | undefined } | undefined {
  const { id, step } = lessonFragment.exec(hash)?.groups ?? {};
  return id ? { id: currentId(decoded(id)), step: step && decoded(step) } : undefined;
}

/** The index of the step with this name or number, or -1. */
export function findStep(links: readonly StepLink[], step: string): number {
  if (/^\d+$/.test(step)) return links.findIndex(({ number }) => number === Number(step));
  return links.findIndex(({ name }) => name === step.normalize().toLowerCase());
}

export function lessonHash(id: string, step?: string): string {
  const lesson = `#lesson/${encodeURIComponent(id)}`;
  return step ? `${lesson}/${encodeURIComponent(step)}` : lesson;
}

export function setHash(hash: string, newEntry = false): void {
  // A class link stays until it is answered.
  if (location.hash === hash || (!newEntry && location.hash.startsWith('#class='))) return;
  const url = hash || location.pathname + location.search;
  if (newEntry) history.pushState(null, '', url);
  else history.replaceState(null, '', url);
}
