// How a solution changes the learner's files.

import type { ListedAction } from '../../../lessons/render/view.ts';

export interface FileChange {
  name: string;
  /** Undefined for a new file. */
  before: string | undefined;
  text: string;
}

/** Compares a solution with files that the learner goes on editing. */
export class FileChanges {
  readonly #actions: readonly ListedAction[];
  readonly #read: (name: string) => string | undefined;
  /** The learner's last own text of each file. Saving the solution's text must not remove the difference from view. */
  readonly #own = new Map<string, string | undefined>();

  constructor(actions: readonly ListedAction[], read: (name: string) => string | undefined) {
    this.#actions = actions;
    this.#read = read;
  }

  /** By the line of each action. A file's first change is from the learner's text, and the next from that change. */
  byLine(): Map<number, FileChange[]> {
    const versions = this.#actions.flatMap(({ files }) => files);
    for (const { name } of versions) {
      const text = this.#read(name);
      const isSolution = versions.some((version) => version.name === name && version.text === text);
      if (!isSolution || !this.#own.has(name)) this.#own.set(name, text);
    }
    const latest = new Map(this.#own);
    const changes = new Map<number, FileChange[]>();
    for (const { line, files } of this.#actions) {
      const changed = files.map((file) => ({ ...file, before: latest.get(file.name) }));
      changes.set(
        line,
        changed.filter(({ before, text }) => before !== text),
      );
      for (const { name, text } of files) latest.set(name, text);
    }
    return changes;
  }

  /** The files that applying these actions now would write. */
  pending(actions = this.#actions): { created: string[]; replaced: string[] } {
    const differing = actions.flatMap(({ files }) => files).filter(({ name, text }) => this.#read(name) !== text);
    const names = [...new Set(differing.map(({ name }) => name))];
    const isNew = (name: string) => this.#read(name) === undefined;
    return { created: names.filter(isNew), replaced: names.filter((name) => !isNew(name)) };
  }
}
