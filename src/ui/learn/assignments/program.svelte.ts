// Keeps the open assignment's file and the learner's stored program equal.
//
// Invariant: the file is overwritten only if its text is the starter code or has been stored.

import { hasErrorName } from '../../../base/env/indexeddb-connection.ts';
import { pathOf } from '../../../base/files/path.ts';
import { Serial } from '../../../base/lib/async/serial.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import {
  copyKey,
  currentVersion,
  digestOf,
  findVersion,
  makeCurrent,
  type ProgramRecord,
  recordCopy,
  recordEdit,
  type Version,
} from '../../../cluster/learner/program.ts';
import { currentSandbox, readStored, removeStored } from '../../../cluster/storage/index.ts';
import { collectPrograms, updateProgram, watchPrograms } from '../../../cluster/storage/operations.ts';
import { programChosenKey } from '../../../lessons/sandboxes/reset.ts';
import type { EditorFiles } from '../../state/files/files.svelte.ts';
import { fileOwners } from '../../state/files/lesson-files.ts';
import { pageNow } from '../../state/page-time.ts';

interface Subject {
  assignment: string;
  lesson: string;
  starter: string | undefined;
}

export class Program {
  readonly file: string;
  /** The stored versions other than the current one, newest first. */
  others = $state.raw<readonly Version[]>([]);
  /** Whether one of `others` is later work, such as that of a backup from another computer. */
  hasNewer = $state(false);
  /** Why the last change was not stored. */
  problem = $state('');
  showsVersions = $state(false);
  readonly #subject: Subject;
  readonly #files: EditorFiles;
  readonly #key: string;
  readonly #serial = new Serial();
  /** The file has held the current version, so any change since is the learner's edit. */
  #isLive = false;
  #isClosed = false;
  #hasCollected = false;

  constructor(subject: Subject, files: EditorFiles) {
    this.file = `${subject.assignment}.ts`;
    this.#subject = subject;
    this.#files = files;
    this.#key = copyKey(files.stored ? currentSandbox.id : 'memory', subject.lesson, this.file);
  }

  /** Reactive. Undefined if the file is gone, or belongs to a lesson that another tab has opened. */
  get source(): string | undefined {
    const text = this.#files.get(this.file)?.text;
    const { lesson } = this.#subject;
    return (fileOwners(this.#files)[this.file] ?? lesson) === lesson ? text : undefined;
  }

  /** Throws if the file is gone. */
  requireSource(): string {
    if (this.source !== undefined) return this.source;
    throw new Error(`There is no file ${this.file}. Rename your program, or reload the page to restore it.`);
  }

  /** The program to hand in, including changes from other tabs. */
  async read(): Promise<string> {
    await this.sync();
    return this.requireSource();
  }

  /** Loads the program and follows other tabs, until the returned function is called. */
  connect(): () => void {
    // The stored program appears first, because reading every sandbox may be slow.
    void this.sync();
    void this.#serial.run(async () => {
      // After a failure, the copies are still in their sandboxes.
      await collectPrograms().catch(() => {});
      this.#hasCollected = true;
    });
    void this.sync();
    const unwatch = watchPrograms(() => void this.sync());
    return () => {
      unwatch();
      void this.sync();
      this.#isClosed = true;
    };
  }

  /** Makes a version the program, and keeps the previous one. */
  use(version: Omit<Version, 'lesson'>): Promise<void> {
    return this.sync((record) => {
      makeCurrent(record, { ...version, lesson: this.#subject.lesson });
      if (!this.#files.exists(this.file)) this.#files.put(this.file, version.source);
      this.#files.show(this.file);
    });
  }

  delete(version: Version): Promise<void> {
    return this.sync((record) => {
      const found = findVersion(record, version);
      record.versions = record.versions.filter((each) => each !== found || each.current);
    });
  }

  /** Stores the file, applies `change`, and updates the file. Never rejects: check `problem`. */
  sync(change?: (record: ProgramRecord) => void): Promise<void> {
    if (this.#isClosed) return this.#serial.ended();
    const { assignment } = this.#subject;
    return this.#serial.run(async () => {
      this.problem = await updateProgram(assignment, async (record) => {
        await this.#push(record);
        change?.(record);
      }).then(() => '', describeError);
      // A separate transaction, which sees only what was stored, and reads the program even if storage is full.
      await updateProgram(assignment, (record) => this.#pull(record)).catch((error) => {
        this.problem = describeError(error);
      });
    });
  }

  async #push(record: ProgramRecord): Promise<void> {
    const { lesson, starter } = this.#subject;
    // Tabs of one sandbox share the file. Flushing before and after keeps one from storing an older text than another.
    await this.#files.flush();
    const { source } = this;
    if (source === undefined) return;
    const saved = Math.floor(this.#files.tree.stat(pathOf(this.file))?.mtime ?? pageNow());
    const copy = { lesson, source, saved, origin: currentSandbox.title };
    const isChosen = readStored(programChosenKey, '') === lesson;
    if (isChosen) removeStored(programChosenKey);
    const hasChanged = record.copies[this.#key] !== digestOf(source);
    const isBackToStarter = this.#isLive && hasChanged && source === starter;
    if (isChosen || isBackToStarter) makeCurrent(record, copy);
    else if (source !== starter) {
      if (this.#isLive) recordEdit(record, this.#key, copy);
      else recordCopy(record, this.#key, copy);
      if (!currentVersion(record, lesson)) makeCurrent(record, copy);
    }
    record.copies[this.#key] = digestOf(source);
    await this.#files.flush();
  }

  async #pull(record: ProgramRecord): Promise<void> {
    if (this.#isClosed) return;
    const { lesson, starter } = this.#subject;
    const versions = record.versions.filter(({ source }) => source !== starter).sort((a, b) => b.saved - a.saved);
    const newest = versions.find((each) => each.lesson === lesson);
    if (this.#hasCollected && newest && !currentVersion(record, lesson)) makeCurrent(record, newest);
    const current = currentVersion(record, lesson);
    this.others = versions.filter(({ source }) => source !== current?.source);
    this.hasNewer = !!current && !!newest && newest.saved > current.saved;
    const { source } = this;
    if (source === undefined) return;
    const isUnstored = record.copies[this.#key] !== digestOf(source);
    const isUntouchedStarter = !this.#isLive && source === starter;
    if (isUnstored && !isUntouchedStarter) return;
    this.#isLive = true;
    if (!current || current.source === source) return;
    const shown = this.#files.openName;
    this.#files.put(this.file, current.source);
    this.#files.show(shown);
    record.copies[this.#key] = digestOf(current.source);
    await this.#files.flush();
  }
}

const describeError = (error: unknown): string =>
  hasErrorName(error, ['QuotaExceededError']) ? "the browser's storage is full" : messageOf(error);
