// Advisory locks between nodes. Each kernel arbitrates between its own processes before it asks, so locks of one node
// never conflict here.
//
// Linux sends flock(2) as a record lock on the whole file, and a non-blocking unlock of the whole file whenever any
// process closes a descriptor of it. To keep `(flock 9; ...) 9>file` locked after flock(1) exits, a whole-file lock
// belongs to the open file and ignores that unlock. Other locks belong to a process.

import type { Inode } from './volume.ts';

/** How long, in ms, a node keeps its locks without contacting the server. */
export const leaseTime = 30_000;

export interface OpenFile {
  readonly inode: Inode;
  readonly client: { lastSeen: number };
  /** Its lock was given to another node, so it may no longer be read or written. */
  lockLost?: boolean;
}

export interface Lock {
  file: OpenFile;
  pid: number;
  exclusive: boolean;
  start: number;
  /** Not included. Infinity extends to the end of the file. */
  end: number;
}

const isWholeFile = ({ start, end }: Lock) => start === 0 && end === Number.POSITIVE_INFINITY;
const overlap = (a: Lock, b: Lock) => a.file.inode === b.file.inode && a.start < b.end && b.start < a.end;

export class Locks {
  #held: Lock[] = [];

  /** A lock of another node that prevents `wanted`. Those whose lease has expired are revoked instead. */
  conflict(wanted: Lock, now: number): Lock | undefined {
    const conflicts = this.#held.filter(
      (lock) =>
        lock.file.client !== wanted.file.client && overlap(lock, wanted) && (lock.exclusive || wanted.exclusive),
    );
    const live = conflicts.find(({ file }) => now - file.client.lastSeen < leaseTime);
    if (live) return live;
    for (const { file } of conflicts) {
      file.lockLost = true;
      this.close(file);
    }
    return undefined;
  }

  tryLock(wanted: Lock, now: number): boolean {
    if (this.conflict(wanted, now)) return false;
    // The new lock replaces whatever its owner held in that range.
    this.unlock(wanted, true);
    this.#held.push(wanted);
    return true;
  }

  unlock(range: Lock, blocking: boolean): void {
    const applies = (lock: Lock) => {
      if (!isWholeFile(lock)) return lock.file.client === range.file.client && lock.pid === range.pid;
      const isUnlockOnClose = !blocking && isWholeFile(range);
      return lock.file === range.file && !isUnlockOnClose;
    };
    this.#held = this.#held.flatMap((lock) => {
      if (!overlap(lock, range) || !applies(lock)) return [lock];
      const before = { ...lock, end: range.start };
      const after = { ...lock, start: range.end };
      return [before, after].filter(({ start, end }) => start < end);
    });
  }

  close(file: OpenFile): void {
    this.#held = this.#held.filter((lock) => lock.file !== file);
  }
}
