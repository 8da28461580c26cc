// A write-ahead file in front of a log in IndexedDB. A record is durable after one write and flush, whereas a
// transaction crosses three threads in two processes, and starting a pod takes a dozen in sequence. The file is
// periodically checkpointed into the log in one transaction.
//
// Invariants: the file is valid if it starts at the log's next index, and was already checkpointed if it starts
// earlier; the log refers to it by a random number, so a deleted database's file is ignored; in any doubtful state,
// records go directly to the log, which reports the error.

import { Serial } from '../../lib/async/serial.ts';
import { CorruptLogError, type Log, type LogRecord } from '../disk.ts';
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
const most = { records: 128, bytes: 512 << 10, bytesOfRecord: 32 << 10 };

/**
 * Opens `backing` with a journal, or without if it has none and none can be created. Rejects if its journal is
 * unreadable.
 */
export async function withJournal(home: BackingLog, folder: SegmentFolder, disk: string): Promise<Log> {
  const known = await home.journal();
  const number = known ?? randomInt(systemRandom, 2 ** 48);
  const { name, location, isThere } = journalFile(folder, disk, home.name, number);
  if (known === undefined) await removeJournals(folder, (of, log) => of === disk && log === home.name);
  else if (!(await isThere())) throw new CorruptLogError(location, 'the file is missing', await readableOf(home));
  const file = await folder.open(name).catch((error: unknown) => {
    if (known !== undefined) throw error;
  });
  try {
    // Must follow opening the file: a terminated worker may write for as long as it holds it.
    await home.findEnd();
    if (!file) return home;
    if (known === undefined) await home.setJournalId(number);
    const log = new JournaledLog(home, file, isThere);
    await log.recover(location);
    return log;
  } catch (error) {
    await file?.close();
    throw error;
  }
}

/** The records of `backing` and its journal. Writes nothing, so it works when storage is full. */
export async function readWithJournal(home: BackingLog, folder: SegmentFolder, disk: string): Promise<LogRecord[]> {
  const number = await home.journal();
  if (number === undefined) return home.read();
  const { name, location, isThere } = journalFile(folder, disk, home.name, number);
  if (!(await isThere())) throw new CorruptLogError(location, 'the file is missing', await readableOf(home));
  const bytes = await readWholeFile(folder, name);
  await home.findEnd();
  const pending = await pendingRecords(home, bytes, location);
  try {
    return [...(await home.read()), ...pending];
  } catch (error) {
    if (!(error instanceof CorruptLogError)) throw error;
    throw new CorruptLogError(disk, error.message, [...error.readable, ...pending]);
  }
}

function journalFile(folder: SegmentFolder, disk: string, log: string, number: number) {
  const name = [disk, log, number].map(encodeURIComponent).join(' ');
  const location = `OPFS file "${folder.locate?.(name) ?? name}"`;
  return { name, location, isThere: async () => (await folder.list()).includes(name) };
}

/** The records in a journal that are not checkpointed yet. */
async function pendingRecords(home: BackingLog, bytes: Uint8Array, location: string): Promise<LogRecord[]> {
  const { next } = home;
  const { frames, end, rest } = readFrames(bytes);
  const first = frames[0]?.index ?? next;
  const isDamaged = rest === 'damaged' || rest === 'ambiguous';
  if (isDamaged || first > next) {
    const problem = isDamaged
      ? `damaged record at offset ${end}`
      : `records ${next} to ${first - 1} are missing before offset 0`;
    const readable = [...(await readableOf(home)), ...frames.filter(({ index }) => index >= next)];
    throw new CorruptLogError(location, problem, readable);
  }
  return first === next ? frames : [];
}

function readableOf(home: BackingLog): Promise<readonly LogRecord[]> {
  return home.read().catch((error: unknown) => {
    if (error instanceof CorruptLogError) return error.readable;
    throw error;
  });
}

/** The file names of a disk's journals with these numbers. Others hold no records, and may be impossible to open. */
export async function journalsOf(folder: SegmentFolder, disk: string, numbers: number[]): Promise<string[]> {
  return (await folder.list().catch(() => [])).filter(
    (name) => name.startsWith(`${encodeURIComponent(disk)} `) && numbers.includes(Number(name.split(' ')[2])),
  );
}

/** Best effort: a leftover file is harmless. */
export async function removeJournals(
  folder: SegmentFolder,
  goes: (disk: string, log: string) => boolean,
): Promise<void> {
  const removals = (await folder.list().catch(() => [])).map(async (name) => {
    const [disk = '', log = ''] = name.split(' ').map(decodeURIComponent);
    if (goes(disk, log)) await folder.remove(name);
  });
  await Promise.allSettled(removals);
}

class JournaledLog implements Log {
  readonly #home: BackingLog;
  readonly #file: SegmentFile;
  readonly #isThere: () => Promise<boolean>;
  /** Records in the file that are not checkpointed yet. */
  #waiting: Uint8Array[] = [];
  /** Whether the file contains exactly those records. */
  #isSound = false;
  readonly #work = new Serial();

  /** `fileExists` is needed because writes to a deleted file still succeed. */
  constructor(home: BackingLog, file: SegmentFile, isThere: () => Promise<boolean>) {
    this.#home = home;
    this.#file = file;
    this.#isThere = isThere;
  }

  /** Recovers the records that the previous process left in the file. */
  async recover(location: string): Promise<void> {
    const pending = await pendingRecords(this.#home, await this.#file.readAll(), location);
    this.#waiting = pending.map(({ data }) => data);
    await this.#moveHome();
  }

  append(given: Uint8Array): Promise<number> {
    const data = given.slice();
    return this.#work.run(async () => {
      const index = this.#home.next + this.#waiting.length;
      const isWritten = this.#takes(data) && (await this.#write({ index, data }));
      if (!isWritten) await this.#moveHome(data);
      return index;
    });
  }

  read(): Promise<LogRecord[]> {
    return this.#atHome(() => this.#home.read());
  }

  dropBefore(first: number): Promise<void> {
    return this.#atHome(() => this.#home.dropBefore(first));
  }

  dropFrom(first: number): Promise<void> {
    return this.#atHome(() => this.#home.dropFrom(first));
  }

  close(): void {
    void this.#work.run(async () => this.#file.close());
  }

  #takes({ length }: Uint8Array): boolean {
    const hasRoom = this.#waiting.length < most.records && this.#file.size() + length <= most.bytes;
    return hasRoom && length <= most.bytesOfRecord && this.#isSound && this.#home.isUndisturbed;
  }

  async #write(record: LogRecord): Promise<boolean> {
    try {
      await this.#file.append(frameOf({ ...record, kind: kinds.record }));
      this.#waiting.push(record.data);
    } catch {
      this.#isSound = false;
    }
    return this.#isSound;
  }

  async #moveHome(...further: Uint8Array[]): Promise<void> {
    const isEmpty = this.#isSound && this.#waiting.length === 0;
    const records = [...this.#waiting, ...further];
    this.#isSound = false;
    if (records.length > 0) await this.#home.appendAll(records);
    this.#waiting = [];
    this.#isSound = isEmpty || (await this.#empty().catch(() => false));
  }

  async #empty(): Promise<boolean> {
    await this.#file.truncate(0);
    if (await this.#isThere()) return true;
    // The database has every record, so the next start must not require the file.
    await this.#home.setJournalId(undefined);
    return false;
  }

  #atHome<T>(work: () => Promise<T>): Promise<T> {
    return this.#work.run(() => this.#moveHome().then(work));
  }
}
