// Describes what the filters of an expression yield for one document.

import type { Effect } from './expression.ts';
import type { Path } from './source.ts';

export interface Evaluation {
  results: unknown[];
  /** For each result, the input node that it came from. Empty if that is not known. */
  origins: Path[];
  /** The results are new nodes outside any document. */
  detached: boolean;
  /** Paths in the input, each with an Effect appended, in the order of evaluation. */
  effects: Path[];
}

export function pathsOf(effects: Path[], effect: Effect): Path[] {
  return effects.filter((path) => path.at(-1) === effect).map((path) => path.slice(0, -1));
}
