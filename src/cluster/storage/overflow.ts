// Holds the learner's work that localStorage has no room for. site-storage.ts reads it in place of the stored value, so
// the page, backups and the class board have it. It is copied to IndexedDB, which has its own quota, so that it also
// survives a reload and reaches the other tabs.
//
// Invariant: a held value is dropped only once it, or a newer one, is in localStorage, or the learner deletes it.

import type { DBSchema } from 'idb';
import { attempt } from '../../lib/errors.ts';
import { learnerDatabase } from './learner/learner-database.ts';

interface Held {
  /** In localStorage. */
  name: string;
  value: string;
  /** What localStorage had when it refused `value`. */
  replaces: string | null;
}

interface Schema extends DBSchema {
  overflow: { key: string; value: Held };
}

/** 'stored': in IndexedDB. 'unsaved': IndexedDB has refused it too, so it is only in this tab. */
export type OverflowState = 'empty' | 'stored' | 'unsaved';

const database = learnerDatabase<Schema>('overflow', 'name');
const held = new Map<string, Held>();
/** This tab's changes that IndexedDB does not have yet. Undefined stands for a removal. */
const changes = new Map<string, Held | undefined>();
let hasFailed = false;
let queue = Promise.resolve();

/** Dispatches "change" when `overflowState` may have changed. */
export const overflowEvents = new EventTarget();

export const overflowState = (): OverflowState =>
  held.size === 0 ? 'empty' : hasFailed && [...changes.values()].some(Boolean) ? 'unsaved' : 'stored';

export const heldNames = (): string[] => [...held.keys()];

/** A tab has stored a newer value, and has not removed this one yet. */
const isOutdated = ({ name, replaces }: Held) => ![replaces, null].includes(localStorage.getItem(name));

export function heldValue(name: string): string | undefined {
  const entry = held.get(name);
  return entry && !isOutdated(entry) ? entry.value : undefined;
}

function change(name: string, entry: Held | undefined): void {
  if (entry) held.set(name, entry);
  else held.delete(name);
  changes.set(name, entry);
  void syncOverflow();
}

export const hold = (name: string, value: string): void =>
  change(name, { name, value, replaces: localStorage.getItem(name) });

export function release(name: string): void {
  if (held.has(name)) change(name, undefined);
}

async function writeChanges(): Promise<void> {
  const written = [...changes];
  if (written.length === 0) return;
  await database.write((connection) => {
    const { store, done } = connection.transaction('overflow', 'readwrite', { durability: 'strict' });
    for (const [name, entry] of written) (entry ? store.put(entry) : store.delete(name)).catch(() => {});
    return done;
  });
  for (const [name, entry] of written) if (changes.get(name) === entry) changes.delete(name);
}

async function sync(): Promise<void> {
  hasFailed = await writeChanges().then(
    () => false,
    () => true,
  );
  const stored = await database.readAll().catch(() => [...held.values()]);
  held.clear();
  for (const [name, entry] of new Map([...stored.map((each) => [each.name, each] as const), ...changes]))
    if (entry) held.set(name, entry);
  overflowEvents.dispatchEvent(new Event('change'));
}

/** Writes this tab's changes to IndexedDB, and reads those of the others. Never rejects. */
export function syncOverflow(): Promise<void> {
  queue = queue.then(sync);
  return queue;
}

/** Moves what now fits to localStorage. */
export async function drainOverflow(): Promise<void> {
  await syncOverflow();
  for (const entry of [...held.values()])
    attempt(() => {
      if (!isOutdated(entry)) localStorage.setItem(entry.name, entry.value);
      release(entry.name);
    });
}

export const followOtherTabs = (): (() => void) => database.watch(() => void syncOverflow());
