// A write-ahead file in front of a log in IndexedDB. A record is durable after one write and flush, whereas a
// transaction crosses three threads in two processes, and starting a pod takes a dozen in sequence. The file is
// periodically checkpointed into the log in one transaction.
//
// Invariants: the file is valid if it starts at the log's next index, and was already checkpointed if it starts
// earlier; the log refers to it by a random number, so a deleted database's file is ignored; in any doubtful state,
// records go directly to the log, which reports the error.

import { Serial } from '../../lib/async/serial.ts';
import { CorruptLogError, ignoreFullDisk, type Log, type LogRecord } from '../disk.ts';
import { frameOf, kinds, readFrames } from '../disk-frames.ts';
import { readWholeFile, type SegmentFile, type SegmentFolder } from '../disk-segments.ts';
import { randomInt } from '../random.ts';
import { systemRandom } from '../system-random.ts';

export interface BackingLog extends Log {
  readonly name: string;
  /** The next index, once `findEnd` has resolved. */
  readonly next: number;
  /** False if it may have been deleted. */
  readonly isUndisturbed: boolean;
  findEnd(): Promise<void>;
  /** Atomic. */
  appendAll(records: readonly Uint8Array[]): Promise<void>;
  journal(): Promise<number | undefined>;
  setJournalId(number: number | undefined): Promise<void>;
}

/** Journal limits. A larger record is written directly to the backing log. */
const limits = { records: 128, bytes: 512 << 10, bytesOfRecord: 32 << 10 };

const journalIdRange = 2 ** 48;

/** A Web Lock: shared while a journal is being opened or read, and exclusive while journals are detached. */
export const journalLock = 'drydock/journals';

/**
 * Opens `backing` with a journal, or without if it has none and none can be created. Rejects if its journal is
 * unreadable.
 */
export async function withJournal(backing: BackingLog, folder: SegmentFolder, disk: string): Promise<Log> {
  const storedId = await backing.journal();
  const number = storedId ?? randomInt(systemRandom, journalIdRange);
  const { name, location, fileExists } = journalFile(folder, disk, backing.name, number);
  if (storedId === undefined) await removeJournals(folder, (owner, log) => owner === disk && log === backing.name);
  else if (!(await fileExists())) throw new CorruptLogError(location, 'the file is missing', await readableOf(backing));
  const file = await folder.open(name).catch((error: unknown) => {
    if (storedId !== undefined) throw error;
  });
  try {
    // Must follow opening the file: a terminated worker may write for as long as it holds it.
    await backing.findEnd();
    if (!file) return backing;
    if (storedId === undefined) await backing.setJournalId(number);
    const log = new JournaledLog(backing, file, fileExists);
    await log.recover(location);
    return log;
  } catch (error) {
    await file?.close();
    throw error;
  }
}

/** The records of `backing` and its journal. Writes nothing, so it works when storage is full. */
export async function readWithJournal(backing: BackingLog, folder: SegmentFolder, disk: string): Promise<LogRecord[]> {
  const number = await backing.journal();
  if (number === undefined) return backing.read();
  const pending = await peekPending(backing, folder, journalFile(folder, disk, backing.name, number));
  try {
    return [...(await backing.read()), ...pending];
  } catch (error) {
    if (!(error instanceof CorruptLogError)) throw error;
    throw new CorruptLogError(disk, error.message, [...error.readable, ...pending]);
  }
}

/**
 * Moves the records of a journal that nothing has open to `backing`, which no longer needs the file afterwards. Rejects
 * if the journal is unreadable.
 */
export async function detachJournal(backing: BackingLog, folder: SegmentFolder, disk: string): Promise<void> {
  const number = await backing.journal();
  if (number === undefined) return;
  const pending = await peekPending(backing, folder, journalFile(folder, disk, backing.name, number));
  if (pending.length > 0) await backing.appendAll(pending.map(({ data }) => data));
  await backing.setJournalId(undefined);
}

async function peekPending(
  backing: BackingLog,
  folder: SegmentFolder,
  { name, location, fileExists }: ReturnType<typeof journalFile>,
): Promise<LogRecord[]> {
  if (!(await fileExists())) throw new CorruptLogError(location, 'the file is missing', await readableOf(backing));
  const bytes = await (folder.peek?.(name) ?? readWholeFile(folder, name));
  await backing.findEnd();
  return pendingRecords(backing, bytes, location);
}

/** The disk and the log to which a journal file belongs. */
export function ownerOfJournal(name: string): { disk: string; log: string } {
  const [disk = '', log = ''] = name.split(' ').map(decodeURIComponent);
  return { disk, log };
}

function journalFile(folder: SegmentFolder, disk: string, log: string, number: number) {
  const name = [disk, log, number].map(encodeURIComponent).join(' ');
  const location = `OPFS file "${folder.locate?.(name) ?? name}"`;
  return { name, location, fileExists: async () => (await folder.list()).includes(name) };
}

/** The records in a journal that are not checkpointed yet. */
async function pendingRecords(backing: BackingLog, bytes: Uint8Array, location: string): Promise<LogRecord[]> {
  const { next } = backing;
  const { frames, end, rest } = readFrames(bytes);
  const first = frames[0]?.index ?? next;
  const isDamaged = rest === 'damaged' || rest === 'ambiguous';
  if (isDamaged || first > next) {
    const problem = isDamaged
      ? `damaged record at offset ${end}`
      : `records ${next} to ${first - 1} are missing before offset 0`;
    const readable = [...(await readableOf(backing)), ...frames.filter(({ index }) => index >= next)];
    throw new CorruptLogError(location, problem, readable);
  }
  return first === next ? frames : [];
}

function readableOf(backing: BackingLog): Promise<readonly LogRecord[]> {
  return backing.read().catch((error: unknown) => {
    if (error instanceof CorruptLogError) return error.readable;
    throw error;
  });
}

/** The file names of a disk's journals with these numbers. Others hold no records, and may be impossible to open. */
export async function journalsOf(folder: SegmentFolder, disk: string, numbers: number[]): Promise<string[]> {
  // A browser without OPFS cannot list the folder, and has no journals.
  if (numbers.length === 0) return [];
  return (await folder.list()).filter((name) => {
    const [encodedDisk, _log, number] = name.split(' ');
    return encodedDisk === encodeURIComponent(disk) && numbers.includes(Number(number));
  });
}

/** The bytes in the journals of some disks. One that cannot be read counts as empty. */
export async function sizeOfJournals(folder: SegmentFolder, includes: (disk: string) => boolean): Promise<number> {
  let size = 0;
  for (const name of await folder.list().catch(() => [])) {
    if (!includes(ownerOfJournal(name).disk)) continue;
    const bytes = await folder.peek?.(name).catch(() => undefined);
    size += bytes?.length ?? 0;
  }
  return size;
}

/** Best effort: a leftover file is harmless. */
export async function removeJournals(
  folder: SegmentFolder,
  shouldDelete: (disk: string, log: string) => boolean,
): Promise<void> {
  const removals = (await folder.list().catch(() => [])).map(async (name) => {
    const { disk, log } = ownerOfJournal(name);
    if (shouldDelete(disk, log)) await folder.remove(name);
  });
  await Promise.allSettled(removals);
}

class JournaledLog implements Log {
  readonly #backing: BackingLog;
  readonly #file: SegmentFile;
  readonly #fileExists: () => Promise<boolean>;
  /** Records in the file that are not checkpointed yet. */
  #pending: Uint8Array[] = [];
  /** Whether the file contains exactly those records. */
  #isConsistent = false;
  readonly #work = new Serial();

  /** `fileExists` is needed because writes to a deleted file still succeed. */
  constructor(backing: BackingLog, file: SegmentFile, fileExists: () => Promise<boolean>) {
    this.#backing = backing;
    this.#file = file;
    this.#fileExists = fileExists;
  }

  /** Recovers the records that the previous process left in the file. */
  async recover(location: string): Promise<void> {
    const pending = await pendingRecords(this.#backing, await this.#file.readAll(), location);
    this.#pending = pending.map(({ data }) => data);
    await this.#checkpoint().catch(ignoreFullDisk);
  }

  append(given: Uint8Array): Promise<number> {
    const data = given.slice();
    return this.#work.run(async () => {
      const index = this.#backing.next + this.#pending.length;
      const isWritten = this.#canAppend(data) && (await this.#write({ index, data }));
      if (!isWritten) await this.#checkpoint(data);
      return index;
    });
  }

  read(): Promise<LogRecord[]> {
    return this.#work.run(async () => {
      // If storage is full, the file's records stay where they are.
      await this.#checkpoint().catch(ignoreFullDisk);
      const pending = this.#pending.map((data, at) => ({ index: this.#backing.next + at, data }));
      return [...(await this.#backing.read()), ...pending];
    });
  }

  dropBefore(first: number): Promise<void> {
    return this.#afterCheckpoint(() => this.#backing.dropBefore(first));
  }

  dropFrom(first: number): Promise<void> {
    return this.#afterCheckpoint(() => this.#backing.dropFrom(first));
  }

  close(): void {
    void this.#work.run(async () => this.#file.close());
  }

  #canAppend({ length }: Uint8Array): boolean {
    const hasCapacity = this.#pending.length < limits.records && this.#file.size() + length <= limits.bytes;
    return hasCapacity && length <= limits.bytesOfRecord && this.#isConsistent && this.#backing.isUndisturbed;
  }

  async #write(record: LogRecord): Promise<boolean> {
    try {
      await this.#file.append(frameOf({ ...record, kind: kinds.record }));
      this.#pending.push(record.data);
    } catch {
      this.#isConsistent = false;
    }
    return this.#isConsistent;
  }

  async #checkpoint(...extra: Uint8Array[]): Promise<void> {
    const isEmpty = this.#isConsistent && this.#pending.length === 0;
    const records = [...this.#pending, ...extra];
    this.#isConsistent = false;
    if (records.length > 0) await this.#backing.appendAll(records);
    this.#pending = [];
    this.#isConsistent = isEmpty || (await this.#truncate().catch(() => false));
  }

  async #truncate(): Promise<boolean> {
    await this.#file.truncate(0);
    if (await this.#fileExists()) return true;
    // The database has every record, so the next start must not require the file.
    await this.#backing.setJournalId(undefined);
    return false;
  }

  #afterCheckpoint<T>(work: () => Promise<T>): Promise<T> {
    return this.#work.run(() => this.#checkpoint().then(work));
  }
}
