// The shell's file system as one program sees it, with the drafts that it has not stored yet. Paths are absolute.

import type { Cancel } from '../../../base/env/clock.ts';
import { FileError, type Stats } from '../../../base/files/file-system.ts';
import { absolute, dirname, home } from '../../../base/files/path.ts';
import { namingFile, type ShellFiles } from '../../../base/files/shell-files.ts';
import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import type { CommandContext } from '../../command.ts';
import { filesIn } from '../../filesystem.ts';
import { type Attributes, fail } from '../protocol.ts';
import { Draft } from './draft.ts';

const maxDraftBytes = 256e6;
const logIntervalMs = 500;

/** What programs read if these files do not exist. */
export const defaultFiles: Record<string, string> = {
  '/etc/passwd': `root:x:0:0:root:/root:/bin/bash\nyou:x:1000:1000::${home}:/bin/bash\n`,
  '/etc/hosts': '127.0.0.1 localhost\n127.0.1.1 drydock\n',
  '/etc/group': 'root:x:0:\nyou:x:1000:\n',
};

/** Keeps "..", which after a symbolic link leads to another directory. */
const normalized = (path: string) => path.replace(/\/(\.?\/)+/g, '/');

const directorySize = 4096;
const firstHashedInode = 2 ** 44;
const pathHash = { multiplier: 257, modulus: 2 ** 44 - 17 };

function inodeFromPath(path: string): number {
  const bytes = toBytes(absolute(path, '/'));
  return bytes.reduce((hash, byte) => (hash * pathHash.multiplier + byte) % pathHash.modulus, 0) + firstHashedInode;
}

/** Programs tell files apart by inode number. A file without one gets a hash of its path. */
export function attributesOf({ type, mode, mtime, nlink, size, ino }: Stats, path: string): Attributes {
  return {
    type,
    mode,
    mtime,
    nlink,
    size: type === 'directory' ? directorySize : size,
    ino: ino || inodeFromPath(path),
  };
}

export class Files {
  readonly fs: ShellFiles;
  /** The last path that could not be created because its directory is missing. */
  withoutParent: string | undefined;
  readonly #run: CommandContext;
  readonly #drafts = new Map<string, Draft>();
  #draftBytes = 0;
  #hasChanged = false;
  #hasUnsyncedContent = false;
  #failure: { error: unknown; wasReturned: boolean } | undefined;
  #cancelTimer: Cancel | undefined;

  constructor(run: CommandContext) {
    this.fs = filesIn(run.state, run.io.files);
    this.#run = run;
  }

  get draftBytes(): number {
    return this.#draftBytes;
  }

  draftAt(path: string): Draft | undefined {
    return this.#drafts.size > 0 ? this.#drafts.get(normalized(path)) : undefined;
  }

  async find(path: string, follow: boolean): Promise<Attributes | undefined> {
    const draft = this.draftAt(path);
    if (draft) return draft.attributes;
    const stats = await (follow ? this.fs.stat(path) : this.fs.lstat(path));
    if (stats && stats.type !== 'directory' && /\/\.?$/.test(path)) fail('ENOTDIR');
    return stats && attributesOf(stats, path);
  }

  async stat(path: string, follow: boolean): Promise<Attributes> {
    const found = await this.find(path, follow);
    // realpath rejects with the reason.
    if (!found && !this.#run.io.node) await this.fs.realpath(path);
    return found ?? fail('ENOENT');
  }

  /** The file system, for a change that must be stored before the command ends. */
  changing(): ShellFiles {
    this.#hasChanged = true;
    return this.fs;
  }

  /** Checks the directory in which `path` is to be created. */
  async checkParent(path: string): Promise<void> {
    const parent = await this.find(dirname(path), true);
    if (!parent) this.withoutParent = path;
    if (parent?.type !== 'directory') throw new FileError(parent ? 'ENOTDIR' : 'ENOENT', path);
  }

  /** Called before a removal, because a program such as gzip removes the original of what it has written. */
  async syncContent(): Promise<void> {
    if (this.#hasUnsyncedContent) await this.fs.sync();
    this.#hasUnsyncedContent = false;
  }

  createDraft(path: string, attributes: Attributes, content?: Uint8Array): Draft {
    const draft = new Draft(this.fs, path, attributes, content);
    this.#drafts.set(normalized(path), draft);
    this.#draftBytes += draft.attributes.size;
    return draft;
  }

  resize(draft: Draft, size: number): void {
    const total = this.#draftBytes + size - draft.attributes.size;
    if (total > maxDraftBytes && !draft.error) {
      draft.error = new FileError('ENOSPC', draft.path);
      this.#run.io.hint?.(`A program can write at most ${maxDraftBytes / 1e6} MB at a time.`);
    }
    if (draft.error) throw draft.error;
    this.#draftBytes = total;
    draft.resize(size);
  }

  /** Removes a draft's name, or changes it to `path`. Its descriptors keep working. */
  moveDraft(draft: Draft, path?: string): void {
    this.#drafts.delete(normalized(draft.path));
    if (path) this.#drafts.set(normalized(path), Object.assign(draft, { path }));
    else if (draft.openCount === 0) this.#draftBytes -= draft.attributes.size;
  }

  async store(draft: Draft): Promise<void> {
    this.#hasChanged = this.#hasUnsyncedContent = true;
    try {
      await draft.save(true);
    } catch (error) {
      this.#failure ??= { error: namingFile(error, draft.path), wasReturned: true };
      await draft.discard();
      throw error;
    } finally {
      if (draft.openCount === 0) this.moveDraft(draft);
    }
  }

  async close(draft: Draft, wasKilled: boolean): Promise<void> {
    if (--draft.openCount > 0) return;
    if (this.draftAt(draft.path) !== draft) this.#draftBytes -= draft.attributes.size;
    else if (wasKilled && draft.kind !== 'log') {
      this.moveDraft(draft);
      await draft.discard();
    } else if (draft.kind !== 'temporary') await this.store(draft);
  }

  /** Records an error that no system call can return. */
  readonly report = (error: unknown): void => {
    this.#failure = { error: this.#failure?.error ?? error, wasReturned: false };
  };

  /** Called when the program waits for input. */
  markLogs(): void {
    for (const draft of this.#drafts.values()) {
      if (!draft.hasUnsavedContent) continue;
      if (draft.kind === 'plain') draft.kind = 'log';
      if (draft.kind === 'log')
        this.#cancelTimer ??= this.#run.io.clock.after(logIntervalMs, () => void this.publish());
    }
  }

  /** Lets other commands read what has been written so far. A failure is returned by the next write or close. */
  async publish(): Promise<void> {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    for (const draft of this.#drafts.values())
      if (draft.kind !== 'temporary' && draft.hasUnsavedContent) await draft.save(false).catch(() => {});
  }

  /** Waits until the changes are stored, and returns the first failure to store one. */
  async finish(wasKilled: boolean): Promise<{ error: unknown; wasReturned: boolean } | undefined> {
    this.#cancelTimer?.();
    for (const draft of this.#drafts.values())
      if (!wasKilled && !draft.error) await this.store(draft).catch(this.report);
    if (this.#hasChanged) await this.fs.sync().catch(this.report);
    return this.#failure;
  }
}
