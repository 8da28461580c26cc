// Reports the problems of a project while it loads, each with the file and line that caused it.

import { errorAt, type Path } from './rules.ts';
import type { Place, Source } from './source.ts';

/** A warning, or an error of `loadProject`. */
export interface Problem {
  message: string;
  at?: Place | undefined;
  /** Setting a variable would solve it. */
  isUnset?: boolean;
}

const maxWarnings = 100;
/** In characters. */
const maxExpandedSize = 2_000_000;

export class Reporter {
  /** The files that a path refers to: the one being read, or all of them once they are merged. */
  sources: Source[] = [];
  private readonly onWarning: (problem: Problem) => void;
  private readonly warned = new Set<string>();
  private expandedSize = 0;

  constructor(onWarning: (problem: Problem) => void) {
    this.onWarning = onWarning;
  }

  /** Chooses the file that has the longest part of the path, and among equals the last one. */
  locate(path: Path): Place | undefined {
    const matches = this.sources.map((source) => source.find(path));
    matches.sort((a, b) => a.depth - b.depth);
    return matches.at(-1)?.place();
  }

  /** Reports each message only once. */
  warn(message: string, path: Path, isUnset = false): void {
    if (!this.warned.has(message) && this.warned.size < maxWarnings) {
      this.onWarning({ message, at: this.locate(path), isUnset });
    }
    this.warned.add(message);
  }

  /** Counts characters towards the limit on the project's expanded size, and throws beyond it. */
  countSize(characters: number): void {
    this.expandedSize += characters;
    if (this.expandedSize > maxExpandedSize) {
      throw errorAt([], 'the project is too large with its aliases, variables and ports expanded');
    }
  }
}
