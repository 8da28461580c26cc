// The teacher's run over a class's submissions. It continues while Learn is closed.

import { systemRandom } from '../../../base/env/system-random.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { type Entry, isIgnored, readEntries } from '../../../lessons/assignment-grading/entries.ts';
import { grade, randomFirstSeed } from '../../../lessons/assignment-grading/grading.ts';
import { announce } from '../../common/announce.ts';
import { counted } from '../../common/counted.ts';
import type { LocalFile } from '../../common/local-files.ts';
import { gradebookIds } from '../classroom/gradebook-ids.svelte.ts';
import { WorkerRunner } from './worker-runner.ts';

const newSeed = () => randomFirstSeed(systemRandom);
const isWaiting = ({ problem, grades }: Entry) => !problem && !grades;

class ClassRun {
  entries = $state.raw<readonly Entry[]>([]);
  /** Invariant: all grades in `entries` come from this seed. */
  firstSeed = $state(newSeed());
  current = $state.raw<{ entry: Entry; progress: string }>();
  problem = $state('');
  /** The paths of project and system files. */
  skipped = $state.raw<readonly string[]>([]);
  /** From files that seem to be listed already. */
  repeated = $state.raw<readonly Entry[]>([]);
  readonly waiting = $derived(this.entries.filter(isWaiting).length);
  readonly #runner = new WorkerRunner('grading');
  readonly #listed = new Set<string>();
  #abort: AbortController | undefined;

  /**
   * Adds files and tests them. Two students can hand in the same text under the same name, so a file counts as listed
   * only if it also has the same modification time, and the teacher can still add it.
   */
  async add(files: readonly LocalFile[], assignments: readonly string[]): Promise<void> {
    if (files.length === 0) return;
    const listed = new Set(this.#listed);
    const added: Entry[] = [];
    const repeated: Entry[] = [];
    const skipped = files.map(({ name }) => name).filter(isIgnored);
    for (const { name, file } of files.filter(({ name }) => !isIgnored(name))) {
      const entries = await readEntries(name, file, assignments);
      const key = JSON.stringify([file.lastModified, entries]);
      (listed.has(key) ? repeated : added).push(...entries);
      this.#listed.add(key);
    }
    this.skipped = [...new Set([...this.skipped, ...skipped])];
    this.repeated = [...this.repeated, ...repeated];
    if (skipped.length === files.length) this.problem = 'These files include no programs or submissions.';
    else await this.#append(added);
  }

  /** Lists the repeated files as those of other students. */
  async addRepeated(): Promise<void> {
    const { repeated } = this;
    this.repeated = [];
    await this.#append(repeated);
  }

  async #append(added: readonly Entry[]): Promise<void> {
    this.entries = [...this.entries, ...added].sort(
      (a, b) => a.name.localeCompare(b.name) || a.file.localeCompare(b.file),
    );
    await this.resume();
  }

  async resume(): Promise<void> {
    if (this.#abort) return;
    this.#abort = new AbortController();
    const { signal } = this.#abort;
    this.problem = '';
    try {
      for (let next = this.entries.find(isWaiting); next; next = this.entries.find(isWaiting)) {
        const entry = next;
        this.current = { entry, progress: 'Starting…' };
        // A new worker, so that nothing of one student's program can affect the next.
        this.#runner.cancel();
        const grades = await grade(entry, {
          runner: this.#runner,
          firstSeed: this.firstSeed,
          signal,
          onProgress: ({ id, seeds }, done) => {
            if (!signal.aborted) this.current = { entry, progress: `Testing ${id}: ${done} of ${seeds} seeds` };
          },
        });
        signal.throwIfAborted();
        this.entries = this.entries.map((each) => (each === entry ? { ...entry, grades } : each));
      }
      if (this.entries.length > 0) announce(`Finished grading ${counted(this.entries.length, 'submission')}.`);
    } catch (error) {
      if (!signal.aborted) this.problem = messageOf(error);
    }
    if (!signal.aborted) this.cancel();
  }

  cancel(): void {
    this.#abort?.abort();
    this.#abort = undefined;
    this.#runner.cancel();
    this.current = undefined;
  }

  /** Discards the results and tests all files again. */
  restart(firstSeed: number): void {
    this.cancel();
    this.firstSeed = firstSeed;
    this.entries = this.entries.map(({ grades: _, ...entry }) => entry);
    void this.resume();
  }

  clear(): void {
    this.entries = [];
    this.skipped = [];
    this.repeated = [];
    this.#listed.clear();
    gradebookIds.forgetTemporary();
    this.restart(newSeed());
  }
}

export const classRun = new ClassRun();
