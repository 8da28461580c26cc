// The name and number by which a URL refers to a step. See docs/teaching/lesson-format.md#links-to-steps.

import type { Lesson, Step } from '../format/format.ts';

export interface StepLink {
  /** Unique within the lesson, and never a number. */
  name: string;
  /** From 1. In a bundled lesson, it may differ from the step's position. */
  number: number;
}

/** The lessons that were at revision 2 when the numbers were frozen. Never extend this list. */
const frozenAtRevision2 = ['add-ons', 'building-images', 'rolling-updates', 'scheduling'];

const apostrophe = /['’]/g;
const word = /[\p{L}\p{N}][\p{L}\p{M}\p{N}]*/gu;

function slugOf(text: string): string {
  const lowercase = text.normalize().toLowerCase().replace(apostrophe, '');
  const words = lowercase.match(word) ?? [];
  const slug = words.join('-');
  const isEmptyOrNumber = /^\d*$/.test(slug);
  return isEmptyOrNumber ? ['step', ...words].join('-') : slug;
}

export function stepLinks({ id, steps }: Pick<Lesson, 'id' | 'steps'>): StepLink[] {
  const sortedBy = (rank: (step: Step) => number) => steps.toSorted((a, b) => rank(a) - rank(b));
  const frozen = frozenAtRevision2.includes(id) ? 2 : 1;
  const isImported = id.startsWith('~');
  // Steps that were added after the numbers were frozen are numbered last.
  const numbered = isImported ? steps : sortedBy(({ revision = 1 }) => Math.max(revision, frozen));
  const names = new Map<Step, string>();
  const taken = new Set<string>();
  // Explicit names and older steps go first, so that an added step cannot take their names.
  for (const step of sortedBy(({ name, revision = 1 }) => (name ? 0 : revision))) {
    const slug = slugOf(step.name ?? step.title);
    let name = slug;
    for (let i = 2; taken.has(name); i++) name = `${slug}-${i}`;
    taken.add(name);
    names.set(step, name);
  }
  return steps.map((step) => ({ name: names.get(step)!, number: numbered.indexOf(step) + 1 }));
}
