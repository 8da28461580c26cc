// The editor's writes that storage has not confirmed. The file tree undoes a write that storage refuses, so the text is
// held here and retried. If it is still refused when the page closes, it waits in a journal for the next load.

import type { FileTree } from '../../../base/files/file-tree.ts';
import { scriptMode } from '../../../base/files/mode.ts';
import { nameOf, pathOf, unusedPath } from '../../../base/files/path.ts';
import { sameBytes, toBytes } from '../../../base/lib/encoding/bytes.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { unsavedEdits } from '../../../cluster/storage/index.ts';
import { pageNow } from '../page-time.ts';

interface Write {
  text: string;
  time: number;
  /** Why the last attempt failed. */
  error?: string | undefined;
}

export class PendingWrites {
  readonly #tree: FileTree;
  readonly #onChange: (name: string) => void;
  readonly #writes = new Map<string, Write>();
  readonly #journaled = new Set<string>();

  constructor(tree: FileTree, onChange: (name: string) => void) {
    this.#tree = tree;
    this.#onChange = onChange;
  }

  textOf(name: string): string | undefined {
    return this.#writes.get(name)?.text;
  }

  hasFailed(name: string): boolean {
    return this.#writes.get(name)?.error !== undefined;
  }

  get failures(): [name: string, write: Write][] {
    return [...this.#writes].filter(([, { error }]) => error);
  }

  /** Changes the tree at once. */
  write(name: string, text: string, typing = false): void {
    const write = { text, time: pageNow(), error: this.#writes.get(name)?.error };
    this.#writes.set(name, write);
    void this.#attempt(name, write, typing);
    // Not earlier than the file's modification time, which `#isNewerThan` compares it with.
    write.time = pageNow();
    this.#onChange(name);
  }

  discard(name: string): void {
    this.#writes.delete(name);
    if (this.#journaled.delete(name)) unsavedEdits.remove(name);
    this.#onChange(name);
  }

  /** The pending files that are `name` or are in that folder. */
  within(name: string): string[] {
    return [...this.#writes.keys()].filter((each) => `${pathOf(each)}/`.startsWith(`${pathOf(name)}/`));
  }

  /** Follows a file or folder that was renamed in the tree. */
  move(from: string, to: string): void {
    if (from === to) return;
    this.supersede(to);
    for (const name of this.within(from)) {
      const movedPath = pathOf(to) + pathOf(name).slice(pathOf(from).length);
      this.write(nameOf(movedPath), this.textOf(name)!);
      this.discard(name);
    }
  }

  /** Gives way to a newer version of the file. Text that exists nowhere else moves to NAME.recovered.EXT. */
  supersede(name: string): void {
    const write = this.#writes.get(name);
    if (write?.error && !this.#holds(name, write.text)) this.#writeConflictCopy(name, write.text);
    this.discard(name);
  }

  /** Retries each failed write in its own transaction, so that one that does not fit undoes no other. */
  async flush(): Promise<void> {
    await this.#tree.sync().catch(() => {}); // each write records its own failure
    for (const [name, write] of this.failures) {
      if (this.#writes.get(name) !== write) continue;
      if (this.#isNewerThan(name, write.time) && !this.#holds(name, write.text)) this.supersede(name);
      else await this.#attempt(name, write);
    }
  }

  writeJournal(): void {
    for (const [name, { text, time }] of this.failures) {
      unsavedEdits.set(name, { text, time });
      this.#journaled.add(name);
    }
  }

  /** Repeats the writes of a closed page. If a file has changed since, both versions are kept. */
  replayJournal(): void {
    for (const [name, edit] of unsavedEdits.list()) {
      const { text, time = 0 } = (edit ?? {}) as Partial<Write>;
      if (typeof text !== 'string' || this.#holds(name, text)) unsavedEdits.remove(name);
      else if (this.#isNewerThan(name, time)) {
        this.#writeConflictCopy(name, text);
        unsavedEdits.remove(name);
      } else {
        this.#journaled.add(name);
        this.write(name, text);
      }
    }
  }

  #writeConflictCopy(name: string, text: string): void {
    const isTaken = (each: string) => this.#writes.has(each) || this.#tree.lstat(pathOf(each)) !== undefined;
    this.write(unusedPath(name, 'recovered', isTaken), text);
  }

  #isNewerThan(name: string, time: number): boolean {
    const stats = this.#tree.stat(pathOf(name));
    return stats?.type === 'file' && stats.mtime > time;
  }

  #holds(name: string, text: string): boolean {
    const path = pathOf(name);
    return this.#tree.stat(path)?.type === 'file' && sameBytes(this.#tree.readFile(path), toBytes(text));
  }

  async #attempt(name: string, write: Write, typing = true): Promise<void> {
    const path = pathOf(name);
    try {
      // A script that a lesson provides is executable. One that the learner types is not.
      const isProvided = !typing && !this.#tree.lstat(path);
      this.#tree.writeFile(path, write.text, { parents: true, typing, ...(isProvided && scriptMode(write.text)) });
      await this.#tree.sync([path]);
      if (this.#writes.get(name) === write) this.discard(name);
    } catch (error) {
      write.error = messageOf(error);
      this.#onChange(name);
    }
  }
}
