// Reports the problems of a project while it loads, each with the file and line that caused it.

import { errorAt, type Path, type Place } from './rules.ts';
import type { Source } from './source.ts';

/** A warning, or an error of `loadProject`. */
export interface Problem {
  message: string;
  at?: Place | undefined;
  /** Setting a variable would solve it. */
  isUnset?: boolean;
}

const maxWarnings = 100;
const maxMessageLength = 1000;
/** In characters. */
export const maxExpandedSize = 2_000_000;
/** What each value adds to the expanded size, besides its key and its text. */
export const valueOverhead = 10;

/** Omits the middle of a message that quotes a very long value. */
function shortened(message: string): string {
  const half = maxMessageLength / 2;
  return message.length > maxMessageLength ? `${message.slice(0, half)}...${message.slice(-half)}` : message;
}

export class Reporter {
  /** The documents that a path refers to: the one being read, or all of them once they are merged. */
  sources: Source[] = [];
  private readonly onWarning: (problem: Problem) => void;
  private readonly warned = new Set<string>();
  private expandedSize = 0;

  constructor(onWarning: (problem: Problem) => void) {
    this.onWarning = onWarning;
  }

  /** Chooses the document that has the longest part of the path, and among equals the last one. */
  private find(path: Path) {
    const matches = this.sources.map((source) => source.find(path));
    return matches.sort((a, b) => a.depth - b.depth).at(-1);
  }

  /** Reports each message only once. */
  warn(fullMessage: string, where: Path | Place, isUnset = false): void {
    const message = shortened(fullMessage);
    if (this.warned.size > maxWarnings || this.warned.has(message)) return;
    this.warned.add(message);
    const at = Array.isArray(where) ? this.find(where)?.place() : where;
    const isOverLimit = this.warned.size > maxWarnings;
    this.onWarning({
      message: isOverLimit ? `only the first ${maxWarnings} warnings are shown` : message,
      at,
      isUnset,
    });
  }

  /** Adds the place to an error from `errorAt`, and a likely cause if there is one. */
  explain(error: Error): Error & Problem {
    error.message = shortened(error.message);
    if (!('path' in error) || !Array.isArray(error.path)) return error;
    const match = this.find(error.path);
    error.message += match?.hint() ?? '';
    return Object.assign(error, { at: match?.place() });
  }

  /** Counts characters towards the limit on the project's expanded size, and throws beyond it. */
  countSize(characters: number): void {
    this.expandedSize += characters;
    if (this.expandedSize <= maxExpandedSize) return;
    throw errorAt(
      [],
      `the project is too large: over ${maxExpandedSize} characters with its aliases, variables, ports and env files expanded`,
    );
  }
}
