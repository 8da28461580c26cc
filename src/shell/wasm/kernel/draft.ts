// A file that a program is writing. It stays in memory until it is closed, so the store never has a part of it.

import type { AsyncFileSystem } from '../../../base/files/shell-files.ts';
import type { Attributes } from '../protocol.ts';

export interface Changes {
  mode?: number;
  mtime?: number;
}

export class Draft {
  path: string;
  openCount = 0;
  /**
   * - temporary: made by mkstemp. Stored only if it is renamed, or still exists when the program exits.
   * - exclusive: a new copy, which is discarded if the program is killed.
   * - plain: the same, but it becomes a log if the program waits for input after writing to it, as `tee` does.
   * - log: readable while it grows, and kept if the program is killed.
   */
  kind: 'temporary' | 'exclusive' | 'plain' | 'log' = 'plain';
  /** Once set, the draft is never stored. */
  error: unknown;
  readonly #fs: AsyncFileSystem;
  readonly #attributes: Attributes;
  #buffer: Uint8Array;
  #changes: Changes = {};
  /** How much of the content the file system has. Undefined if its file must be replaced. */
  #saved: number | undefined;
  #hold: Awaited<ReturnType<AsyncFileSystem['hold']>> | undefined;
  #saving = Promise.resolve();

  /** Without `content`, the file is new or truncated. */
  constructor(fs: AsyncFileSystem, path: string, attributes: Attributes, content?: Uint8Array) {
    this.#fs = fs;
    this.path = path;
    this.#buffer = content ?? new Uint8Array();
    this.#attributes = { ...attributes, size: this.#buffer.length };
    this.#saved = content?.length;
  }

  get attributes(): Readonly<Attributes> {
    return this.#attributes;
  }

  get content(): Uint8Array {
    return this.#buffer.subarray(0, this.#attributes.size);
  }

  get hasUnsavedContent(): boolean {
    return this.#attributes.size > (this.#saved ?? 0);
  }

  change(changes: Changes): void {
    Object.assign(this.#attributes, changes);
    Object.assign(this.#changes, changes);
  }

  resize(size: number): void {
    const { content } = this;
    if (size < (this.#saved ?? 0)) this.#saved = undefined;
    content.fill(0, size);
    if (size > this.#buffer.length) {
      const spareCapacity = content.length >> 1;
      this.#buffer = new Uint8Array(size + spareCapacity);
      this.#buffer.set(content);
    }
    this.#attributes.size = size;
  }

  write(bytes: Uint8Array, position: number): void {
    if (position < (this.#saved ?? 0)) this.#saved = undefined;
    this.resize(Math.max(this.#attributes.size, position + bytes.length));
    this.#buffer.set(bytes, position);
  }

  /** Makes the content readable by others. Until `isFinal`, the store keeps the content that it replaces. */
  save(isFinal: boolean): Promise<void> {
    this.#saving = this.#saving
      .then(() => this.#save(isFinal))
      .catch((error) => {
        this.error ??= error;
        throw error;
      });
    return this.#saving;
  }

  async discard(): Promise<void> {
    await this.#saving.catch(() => {});
    await this.#hold?.abort();
    this.#hold = undefined;
  }

  async #save(isFinal: boolean): Promise<void> {
    if (this.error) throw this.error;
    const fs = this.#fs;
    const { path } = this;
    const saved = this.#saved;
    const { mode, mtime } = this.#changes;
    const unsaved = this.content.slice(saved);
    this.#saved = this.#attributes.size;
    this.#changes = {};
    if (saved === undefined) {
      if (!isFinal) this.#hold ??= await fs.hold(path);
      await fs.writeFile(path, unsaved, mode === undefined ? {} : { mode });
    } else {
      if (unsaved.length > 0) await fs.appendFile(path, unsaved);
      if (mode !== undefined) await fs.chmod(path, mode);
    }
    if (mtime !== undefined) await fs.utimes(path, mtime);
    if (!isFinal) return;
    this.#hold?.release();
    this.#hold = undefined;
  }
}
