// A volume that commits its changes to IndexedDB, which other tabs may write too.
//
// Invariant: `#stored` is the database at `#revision`, and `table` differs from it only at the `#dirty` paths.
// Each transaction first catches up with the database, so it never overwrites a change that it has not seen.

import { hasErrorName } from '../../env/indexeddb-connection.ts';
import { systemRandom } from '../../env/system-random.ts';
import { concat } from '../../lib/encoding/bytes.ts';
import { FileError } from '../file-system.ts';
import { type Change, type Inode, InodeTable, sameInode } from '../inode-table.ts';
import { Volume, type VolumeOptions } from '../volume.ts';
import { type Commit, type Database, readTable, type Transaction, writeCommit } from './database.ts';
import { entryOverhead, groupEdits, weightOf, writtenBy } from './groups.ts';
import { type Edit, merge } from './merge.ts';
import { filesPerPack, hasRoomForPacks, putProbe, readPacks, updatePacks } from './packs.ts';

/** Half of the safe integers, which leaves the other half to count into. */
const maxFirstId = 2 ** 52;

const isChange = ({ before, after }: Change) => !sameInode(before, after);
const isDirectoryChange = ({ before, after }: Change) => before?.type === 'directory' || after?.type === 'directory';

export class StoredVolume extends Volume {
  /** The changes of the open transaction. */
  committing: readonly Change[] = [];
  onDirty = () => {};
  onCommit = () => {};
  onFlushed = () => {};
  readonly #database: Database;
  readonly #dirty = new Set<string>();
  /** For each waiting `sync`, the failures that it has to report. */
  readonly #waiting = new Set<Set<string>>();
  #stored = new InodeTable();
  #storedTrash = new Set<number>();
  #revision: number | undefined;
  #changesSinceRepack = 0;
  #hasHitQuota = false;
  #queue: Promise<void> = Promise.resolve();
  #next: Promise<void> | undefined;

  constructor(database: Database, options: VolumeOptions) {
    super(options);
    this.#database = database;
    database.onCreate = () => {
      this.#stored = new InodeTable();
      for (const path of this.table.entries.keys()) this.#dirty.add(path);
    };
    // Tabs count from random points, so their IDs do not collide.
    this.lastId += Math.floor(systemRandom.next() * maxFirstId);
  }

  /** Reads the database, and drops expired trash in the background. */
  async load(): Promise<void> {
    const loading = this.#database
      .transact(readPacks)
      .catch(() => undefined) // packs are only a cache
      .then((contents) => this.#database.transact((transaction) => this.#catchUp(transaction, contents)));
    this.#queue = loading.catch(() => {});
    await loading;
    if (this.#stored.files >= filesPerPack) this.#repack();
    if (this.#trashChanges().deleteFromTrash.length > 0) void this.flush();
  }

  close(): void {
    this.#queue = this.#queue.then(() => this.#database.close());
  }

  /** Queues a run that reads other tabs' changes and stores this one's. The result may be ignored. */
  flush(): Promise<void> {
    if (this.#next) return this.#next;
    this.#next = this.#queue.then(async () => {
      this.#next = undefined;
      try {
        const fits = await this.#commit(() => ({ changes: this.#edits(), ...this.#trashChanges() }));
        if (!fits) await this.#salvage();
      } catch (cause) {
        const [path = '/'] = this.#dirty;
        throw new FileError('EIO', path, { cause });
      } finally {
        this.onFlushed();
      }
    });
    this.#queue = this.#next.catch((error) => this.emit(this.errorListeners, error));
    return this.#next;
  }

  override async sync(paths?: readonly string[]): Promise<void> {
    const refused = new Set(this.refused);
    this.#waiting.add(refused);
    await this.flush().finally(() => this.#waiting.delete(refused));
    const isRequested = (path: string) =>
      paths?.some((each) => each === '/' || `${path}/`.startsWith(`${each}/`)) ?? true;
    const reported = [...refused].filter(isRequested);
    for (const path of reported) this.refused.delete(path);
    if (reported[0]) throw new FileError('ENOSPC', reported[0]);
  }

  override async readTrash(id: number): Promise<Uint8Array | undefined> {
    const read = (transaction: Transaction) => transaction.objectStore('trashContents').get(id);
    try {
      return this.trash.contents.get(id) ?? (await this.#database.transact(read));
    } catch (cause) {
      throw new FileError('EIO', this.trash.items.get(id)?.path ?? '/', { cause });
    }
  }

  /** What is to be stored at each dirty path, which may be what is stored already. */
  unstored(holds = this.holds): Edit[] {
    const held = new Map([...holds].map(([path, hold]) => [this.table.get(path)?.ino, hold]));
    return [...this.#dirty].map((path) => {
      let after = this.table.get(path);
      const hold = held.get(after?.ino);
      if (hold && after?.type === 'file') after = hold.previous && { ...hold.previous, ino: after.ino };
      return { path, before: this.#stored.get(path), after, base: after && this.#stored.find(after.ino) };
    });
  }

  protected override markDirty(paths: readonly string[]): void {
    for (const path of paths) this.#dirty.add(path);
    void this.flush();
    this.onDirty();
  }

  #edits(holds = this.holds): Edit[] {
    return this.unstored(holds).filter(isChange);
  }

  #editsIgnoringHolds(): Edit[] {
    return this.#edits(new Map());
  }

  #trashChanges(): Omit<Commit, 'changes'> {
    const { items, contents } = this.trash;
    this.trash.prune();
    return {
      addToTrash: [...contents].map(([id, content]) => [items.get(id)!, content]),
      deleteFromTrash: [...this.#storedTrash].filter((id) => !items.has(id)),
    };
  }

  /** Runs one transaction. Returns false if it exceeds the quota. */
  async #commit(prepare: (transaction: Transaction) => Partial<Commit> | Promise<Partial<Commit>>): Promise<boolean> {
    const work = async (transaction: Transaction) => {
      await this.#catchUp(transaction);
      const commit: Commit = { changes: [], addToTrash: [], deleteFromTrash: [], ...(await prepare(transaction)) };
      const isEmpty = commit.changes.length + commit.addToTrash.length + commit.deleteFromTrash.length === 0;
      this.committing = commit.changes;
      const revision = isEmpty ? this.#revision : writeCommit(transaction, this.#stored, commit, this.newId());
      return { commit, isEmpty, revision };
    };
    try {
      // The first files may come from a migration, which then deletes its source.
      const durability = this.#stored.files === 0 && this.table.files > 0 ? 'strict' : undefined;
      const { commit, isEmpty, revision } = await this.#database.transact(work, durability);
      this.#revision = revision;
      this.#markStored(commit);
      if (!isEmpty) this.onCommit();
      this.#changesSinceRepack += commit.changes.length;
      if (this.#changesSinceRepack >= filesPerPack) this.#repack();
      return true;
    } catch (error) {
      if (hasErrorName(error, ['QuotaExceededError'])) return false;
      throw error;
    } finally {
      this.committing = [];
    }
  }

  #repack(): void {
    this.#changesSinceRepack = 0;
    const repack = async () => {
      const mayAdd = !this.#hasHitQuota && (await hasRoomForPacks(this.#stored));
      await this.#database.transact((transaction) => updatePacks(transaction, this.#stored, mayAdd));
    };
    this.#queue = this.#queue.then(repack).catch(() => {}); // packs are only a cache
  }

  #markStored({ changes, addToTrash, deleteFromTrash }: Commit): void {
    for (const { path, after } of changes) {
      this.#stored.set(path, after);
      this.#dirty.add(path);
    }
    for (const path of this.#dirty)
      if (sameInode(this.#stored.get(path), this.table.get(path))) this.#dirty.delete(path);
    for (const id of deleteFromTrash) this.#storedTrash.delete(id);
    for (const [{ id }] of addToTrash) {
      this.#storedTrash.add(id);
      this.trash.contents.delete(id);
    }
  }

  async #catchUp(transaction: Transaction, contents = new Map<number, Uint8Array>()): Promise<void> {
    const revision = await transaction.objectStore('meta').get('revision');
    if (revision !== undefined && revision === this.#revision) return;
    for (const { version, content } of this.#stored.entries.values()) contents.set(version, content);
    const [stored, items] = await Promise.all([
      readTable(transaction, contents),
      transaction.objectStore('trash').getAll(),
    ]);
    const ids = new Set(items.map(({ id }) => id));
    const deleted = [...this.#storedTrash].filter((id) => !ids.has(id));
    const added = items.filter(({ id }) => !this.#storedTrash.has(id)).sort((a, b) => a.time - b.time);
    for (const id of deleted) this.trash.delete(id);
    for (const item of added) this.trash.add(item);
    this.#storedTrash = ids;
    this.#revision = revision;
    const paths = this.#rebase(stored, this.#editsIgnoringHolds());
    if (paths.length + deleted.length + added.length > 0) this.notify(paths);
  }

  /** Rebuilds the table from `stored` and `edits`, and returns the paths at which it changed. */
  #rebase(stored: InodeTable, edits: readonly Edit[]): string[] {
    const old = this.table;
    const table = new InodeTable(stored.entries);
    const discard = (path: string, inode: Inode) => this.trash.keep(path, inode, 'overwritten');
    const changes = table.record(() => merge(table, edits, () => this.newId(), discard));
    for (const [path, hold] of this.holds) {
      if (sameInode(hold.previous, this.#stored.get(path))) hold.previous = stored.get(path);
      if (hold.previous && hold.previous.type !== 'file') this.holds.delete(path);
    }
    this.table = table;
    this.#stored = stored;
    this.#dirty.clear();
    for (const { path } of changes) this.#dirty.add(path);
    const paths = new Set([...old.entries.keys(), ...table.entries.keys()]);
    return [...paths].filter((path) => !sameInode(old.get(path), table.get(path)));
  }

  /** The changes that store some of the edits, with any parent directories that they need. */
  #changesFor(groups: Edit[][]): Change[] {
    const table = new InodeTable(this.#stored.entries);
    return table.record(() => merge(table, groups.flat(), () => this.newId())).filter(isChange);
  }

  /** Over the quota: frees space, stores the edits that fit, undoes the others, and fills the rest with the trash. */
  async #salvage(): Promise<void> {
    this.#hasHitQuota = true;
    await this.#commit(async (transaction) => {
      await transaction.objectStore('packs').clear();
      const deletions = groupEdits(this.#edits()).filter((group) => weightOf(group) === 0);
      return { changes: this.#changesFor(deletions), deleteFromTrash: this.#trashChanges().deleteFromTrash };
    });
    await this.#storeLightestEdits(this.#dirty);
    // The removal or renaming of a directory has no effect until its entries have moved.
    const directoryEdits = this.#edits().filter(isDirectoryChange);
    await this.#storeLightestEdits(directoryEdits.map(({ path }) => path));
    for (;;) {
      const fits = await this.#commit(() => this.#trashChanges());
      if (fits || this.trash.contents.size === 0) return;
      // Drops half of the unstored trash, by size.
      const largestFirst = [...this.trash.contents].sort(([, a], [, b]) => b.length - a.length);
      let excess = largestFirst.reduce((sum, [, content]) => sum + content.length + 1, 0) / 2;
      for (const [id, content] of largestFirst) {
        if (excess > 0) this.trash.delete(id);
        excess -= content.length + 1;
      }
      this.notify([]);
    }
  }

  /** Stores the edits at these paths, halving the number of groups per transaction until a single one is refused. */
  async #storeLightestEdits(paths: Iterable<string>): Promise<void> {
    const untried = new Set(paths);
    let count = Infinity;
    while (untried.size > 0) {
      let groups: Edit[][] = [];
      const fits = await this.#commit(() => {
        const all = groupEdits(this.#edits());
        groups = all.filter((group) => group.some(({ path }) => untried.has(path))).slice(0, count);
        return { changes: this.#changesFor(groups) };
      });
      if (fits && groups.length === 0) return;
      const edits = groups.flat();
      if (fits) {
        for (const { path } of edits) untried.delete(path);
      } else if (groups.length > 1) {
        count = Math.floor(groups.length / 2);
      } else if (await this.#evictTrashFor(edits)) {
        count = Infinity;
      } else {
        const undone = this.#undoFrom(weightOf(edits));
        if (groups.length === 0) return;
        for (const path of undone) untried.delete(path);
      }
    }
  }

  /**
   * Moves part of the trash to memory, unless the edits would not fit even without the trash. This needs
   * its own transaction, because Chromium does not credit a transaction with the space that it frees.
   */
  async #evictTrashFor(edits: readonly Edit[]): Promise<boolean> {
    const items = [...this.trash.evictionOrder()].filter(({ id }) => this.#storedTrash.has(id));
    if (items.length === 0) return false;
    const total = items.reduce((sum, { size }) => sum + entryOverhead + size, 0);
    const excess = concat(writtenBy(edits)).slice(total);
    const probe = (transaction: Transaction) => putProbe(transaction, excess).then(() => ({}));
    if (excess.length > 0 && !(await this.#commit(probe))) return false;
    return this.#commit(async (transaction) => {
      await transaction.objectStore('packs').clear();
      const deleteFromTrash: number[] = [];
      const quarterOfTrash = total / 4;
      let needed = Math.max(weightOf(edits), quarterOfTrash);
      for (const { id, size } of items) {
        if (needed <= 0) break;
        needed -= entryOverhead + size;
        deleteFromTrash.push(id);
        const content = await transaction.objectStore('trashContents').get(id);
        if (content && this.trash.items.has(id)) this.trash.contents.set(id, content);
      }
      return { deleteFromTrash };
    });
  }

  /** Undoes the groups of edits of at least this weight, and returns their paths. */
  #undoFrom(weight: number): Set<string> {
    const refused = groupEdits(this.#edits())
      .filter((group) => weightOf(group) >= weight)
      .flat();
    const undone = new Set(refused.map(({ path }) => path));
    for (const { path, before } of refused) {
      const hold = this.holds.get(path);
      if (hold) hold.previous = before;
      if (before) this.trash.delete(before.version);
      for (const paths of [this.refused, ...this.#waiting]) paths.add(path);
    }
    const retained = this.#editsIgnoringHolds().filter(({ path }) => !undone.has(path));
    this.notify(this.#rebase(this.#stored, retained));
    const cause = "The browser's storage quota is reached. The list of sandboxes shows what uses it.";
    if (refused[0]) this.emit(this.errorListeners, new FileError('ENOSPC', refused[0].path, { cause }));
    return undone;
  }
}
