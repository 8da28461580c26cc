// Edits that a closing page has not committed. Browsers abort its IndexedDB transactions, but localStorage is
// synchronous. The next page merges them like another tab's edits, so replaying a committed edit is harmless.

import { base64OfBytes, bytesOfBase64 } from '../../lib/encoding/base64.ts';
import { type Inode, noBytes, sameInode } from '../inode-table.ts';
import { groupEdits } from './groups.ts';
import { type Edit, merge } from './merge.ts';
import type { StoredVolume } from './stored-volume.ts';

/** The size limit in characters: about what an empty localStorage holds. */
const maxLength = 5e6;
/** Small enough to write at each keystroke. */
const maxLengthWhileVisible = 200_000;
/** `keepJournal` stops halving its budget at this many characters. */
const minBudget = 500;
/** The estimated characters of an edit's JSON, without its path and content. */
const editOverhead = 400;

const base64Length = (byteCount: number) => (byteCount * 4) / 3;

type Attributes = Omit<Inode, 'content'>;

interface JournalEdit {
  path: string;
  before?: Attributes;
  base?: Attributes;
  after?: Attributes;
  /** What an open transaction was storing at the path; null for a deletion. */
  committing?: Attributes | null;
  /** Base64. Absent if the database has this version. */
  content?: string;
}

const prefixOf = (database: string) => `drydock-journal/1/${encodeURIComponent(database)}/`;

function attributesOf(inode: Inode | undefined): Attributes | undefined {
  return inode && { type: inode.type, mode: inode.mode, mtime: inode.mtime, ino: inode.ino, version: inode.version };
}

const inodeOf = (attributes?: Attributes | null, content: Uint8Array = noBytes) =>
  attributes ? { ...attributes, content } : undefined;

export function journalKeys(database: string): string[] {
  try {
    return Object.keys(localStorage).filter((key) => key.startsWith(prefixOf(database)));
  } catch {
    // There is no localStorage, or it is blocked.
    return [];
  }
}

/** The lightest groups of unstored edits that fit in `budget` characters. */
function encode(volume: StoredVolume, budget: number): JournalEdit[] {
  const committing = new Map(volume.committing.map(({ path, after }) => [path, attributesOf(after) ?? null]));
  const edits = volume
    .unstored()
    .filter(({ path, before, after }) => committing.has(path) || !sameInode(before, after));
  const contentOf = ({ after, base }: Edit) => (after?.version === base?.version ? undefined : after?.content);
  const lengthOf = (edit: Edit) => editOverhead + edit.path.length + base64Length(contentOf(edit)?.length ?? 0);
  return groupEdits(edits).flatMap((group) => {
    const length = group.reduce((sum, edit) => sum + lengthOf(edit), 0);
    if (length > budget) return [];
    budget -= length;
    return group.map((edit) => {
      const [before, base, after] = [edit.before, edit.base, edit.after].map(attributesOf);
      const bytes = contentOf(edit);
      const { path } = edit;
      return { path, before, base, after, committing: committing.get(path), content: bytes && base64OfBytes(bytes) };
    });
  });
}

function replay(volume: StoredVolume, journal: JournalEdit[]): void {
  const { table } = volume;
  const edits = journal.flatMap(({ path, committing, ...edit }): Edit[] => {
    const wasCommitted = committing !== undefined && sameInode(inodeOf(committing), table.get(path));
    const before = inodeOf(wasCommitted ? committing : edit.before);
    if (!edit.after) return [{ path, before, after: undefined, base: undefined }];
    const base = before?.ino === edit.after.ino ? before : inodeOf(edit.base);
    if (edit.content !== undefined)
      return [{ path, before, base, after: inodeOf(edit.after, bytesOfBase64(edit.content)) }];
    const stored = table.find(edit.after.ino);
    return stored
      ? [{ path, before, base, after: { ...edit.after, version: stored.version, content: stored.content } }]
      : [];
  });
  volume.change('/', () => {
    const replaced = edits.map(({ path }) => [path, table.get(path)] as const);
    const discard = (path: string, inode: Inode) =>
      volume.discard(path, inode, table.get(path) ? 'overwritten' : 'deleted');
    merge(table, edits, () => volume.newId(), discard);
    for (const [path, old] of replaced) if (old && table.find(old.ino)?.version !== old.version) discard(path, old);
  });
}

/** Stores what closed pages left. A journal that cannot be stored now stays for the next page. */
export async function replayJournals(database: string, volume: StoredVolume): Promise<void> {
  for (const key of journalKeys(database)) {
    const text = localStorage.getItem(key);
    if (text === null) continue;
    try {
      replay(volume, JSON.parse(text));
      await volume.sync();
      if (localStorage.getItem(key) === text) localStorage.removeItem(key);
    } catch (error) {
      console.warn(`Could not restore the file changes in ${key}:`, error);
    }
  }
}

/**
 * Keeps a journal from a keystroke, or when the page is hidden or unloaded, until the edits are stored or `signal`
 * aborts.
 */
export function keepJournal(database: string, volume: StoredVolume, signal: AbortSignal): void {
  const key = `${prefixOf(database)}${volume.newId()}`;
  let isUnloading = false;
  let isWritten = false;

  function write(): void {
    const isLeaving = isUnloading || globalThis.document?.hidden;
    for (let budget = isLeaving ? maxLength : maxLengthWhileVisible; budget > minBudget; budget /= 2) {
      const edits = signal.aborted ? [] : encode(volume, budget);
      try {
        if (edits.length > 0) localStorage.setItem(key, JSON.stringify(edits));
        else if (isWritten) localStorage.removeItem(key);
        isWritten = edits.length > 0;
        return;
      } catch {
        // localStorage is full: try fewer edits.
      }
    }
  }
  function onTransition({ type }: Event): void {
    isUnloading = type === 'pagehide';
    if (isUnloading) write();
  }
  function onVisibilityChange(): void {
    if (document.hidden) write();
  }

  // Later pagehide listeners may still write files.
  volume.onDirty = () => {
    if (isUnloading) write();
  };
  // A busy page handles input before IndexedDB's events, and may be closed without time for pagehide.
  volume.onTyped = write;
  volume.onFlushed = () => {
    if (isWritten) write();
  };
  globalThis.addEventListener?.('pagehide', onTransition, { signal });
  globalThis.addEventListener?.('pageshow', onTransition, { signal });
  // Phones discard hidden pages without a pagehide.
  globalThis.document?.addEventListener('visibilitychange', onVisibilityChange, { signal });
}
