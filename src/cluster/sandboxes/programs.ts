// The learner's assignment programs, which all sandboxes share. The file in a sandbox is a working copy.

import type { DBSchema, IDBPDatabase } from 'idb';
import { Connection } from '../../env/indexeddb-connection.ts';
import { hasDatabase } from '../../env/worker/indexeddb-disk.ts';
import type { LearnerData } from './learner-data.ts';
import { listSandboxes, type Sandbox } from './list.ts';
import { type Copy, workingCopies } from './program-copies.ts';
import {
  addVersion,
  currentVersion,
  findVersion,
  makeCurrent,
  type ProgramRecord,
  readRecords,
  recordCopy,
} from './program-record.ts';

interface Schema extends DBSchema {
  programs: { key: string; value: ProgramRecord };
}

/** Names the database, its Web Lock and its BroadcastChannel. */
const name = 'drydock-learner/programs';

function withDatabase<T>(work: (database: IDBPDatabase<Schema>) => Promise<T>): Promise<T> {
  const connection = new Connection<Schema>(name, (database, _from, _to, transaction) => {
    transaction.done.catch(() => {});
    database.createObjectStore('programs', { keyPath: 'assignment' });
  });
  return connection.use(work).finally(() => connection.close());
}

/** Creates no database, so it works when storage is full. */
const read = async (): Promise<ProgramRecord[]> =>
  (await hasDatabase(name)) ? readRecords(await withDatabase((database) => database.getAll('programs'))) : [];

function recordOf(records: ProgramRecord[], assignment: string): ProgramRecord {
  const record = records.find((each) => each.assignment === assignment) ?? {
    format: 1,
    assignment,
    versions: [],
    copies: {},
  };
  if (!records.includes(record)) records.push(record);
  return record;
}

/** Stores what `change` modifies, in one transaction. */
async function update<T>(change: (records: ProgramRecord[]) => T | Promise<T>): Promise<T> {
  return navigator.locks.request(name, async () => {
    const records = await read();
    const before = records.map((record) => JSON.stringify(record));
    const result = await change(records);
    const changed = records.filter((record, index) => JSON.stringify(record) !== before[index]);
    if (changed.length === 0) return result;
    await withDatabase((database) => {
      const transaction = database.transaction('programs', 'readwrite', { durability: 'strict' });
      for (const record of changed) transaction.store.put(record).catch(() => {});
      return transaction.done;
    });
    const channel = new BroadcastChannel(name);
    channel.postMessage(null);
    channel.close();
    return result;
  });
}

/** Runs `change` under a lock that all tabs share. Rejects if the modified record cannot be stored. */
export const updateProgram = <T>(assignment: string, change: (record: ProgramRecord) => T | Promise<T>): Promise<T> =>
  update((records) => change(recordOf(records, assignment)));

/** Calls back after a change by any tab, until the returned function is called. */
export function watchPrograms(callback: () => void): () => void {
  const channel = new BroadcastChannel(name);
  channel.onmessage = callback;
  return () => channel.close();
}

async function copiesIn(sandboxes: readonly Sandbox[]): Promise<Copy[]> {
  const copies: Copy[] = [];
  // An unreadable sandbox must not block the others, or its own deletion.
  for (const sandbox of sandboxes) copies.push(...(await workingCopies(sandbox).catch(() => [])));
  return copies;
}

function addCopies(records: ProgramRecord[], copies: readonly Copy[]): void {
  for (const copy of copies) recordCopy(recordOf(records, copy.assignment), copy.key, copy);
}

/** Stores the versions that exist only in these sandboxes. Rejects if there are any and storage is full. */
export async function collectPrograms(sandboxes: readonly Sandbox[] = listSandboxes()): Promise<void> {
  const copies = await copiesIn(sandboxes);
  if (copies.length > 0) await update((records) => addCopies(records, copies));
}

export const programsData: LearnerData = {
  async export() {
    const records = await read();
    addCopies(records, await copiesIn(listSandboxes()));
    return records;
  },

  merge: (offered, sandboxIds) =>
    update((records) => {
      let added = 0;
      for (const { assignment, versions, copies } of readRecords(offered)) {
        const record = recordOf(records, assignment);
        for (const version of versions) {
          if (!findVersion(record, version)) added++;
          if (version.current && !currentVersion(record, version.lesson)) makeCurrent(record, version, version.current);
          else addVersion(record, version);
        }
        // Without these, each outdated working copy in a restored sandbox would become a version.
        for (const [key, digest] of Object.entries(copies)) {
          const [sandbox = ''] = key.split('/');
          const id = sandboxIds(sandbox);
          if (id) record.copies[id + key.slice(sandbox.length)] ??= digest;
        }
      }
      return added;
    }),
};
