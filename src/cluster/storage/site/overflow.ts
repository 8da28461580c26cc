// Holds the learner's work that localStorage has no room for. site-storage.ts reads it in place of the stored value, so
// the page, backups and the class board have it. It is copied to IndexedDB, which has its own quota, so that it also
// survives a reload and reaches the other tabs.
//
// Invariant: a held value is dropped only once it, or a newer one, is in localStorage, or the learner deletes it.

import type { DBSchema } from 'idb';
import { attempt } from '../../../lib/errors.ts';
import { combineProgress } from '../learner/combine-progress.ts';
import { learnerDatabase } from '../learner/learner-database.ts';
import { readProgress } from '../learner/progress-record.ts';
import { sitePrefix } from './course.ts';

interface Held {
  /** The item's key in localStorage. */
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

/** Dispatches "change" when `overflowState` may have changed, and "storage" with each `key` that another tab changed. */
export const overflowEvents = new EventTarget();

export function overflowState(): OverflowState {
  if (held.size === 0) return 'empty';
  const hasUnwrittenValue = [...changes.values()].some((entry) => entry !== undefined);
  return hasFailed && hasUnwrittenValue ? 'unsaved' : 'stored';
}

export const heldNames = (): string[] => [...held.keys()];

const parseProgress = (text: string) => readProgress(attempt(() => JSON.parse(text)));

/** Undefined if there is none, or localStorage has a newer one. */
export function heldValue(name: string): string | undefined {
  const entry = held.get(name);
  if (!entry) return undefined;
  const stored = localStorage.getItem(name);
  if (stored === null || stored === entry.replaces) return entry.value;
  // The newer record may have been written without knowledge of the held one, and lack its passes.
  if (!name.startsWith(`${sitePrefix}drydock/lesson/`)) return undefined;
  return JSON.stringify(combineProgress(parseProgress(entry.value), parseProgress(stored)));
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
    for (const [name, entry] of written) {
      const request = entry ? store.put(entry) : store.delete(name);
      request.catch(() => {});
    }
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
  const before = new Map(held);
  held.clear();
  const latest = new Map([...stored.map((each) => [each.name, each] as const), ...changes]);
  for (const [name, entry] of latest) if (entry) held.set(name, entry);
  for (const key of new Set([...before.keys(), ...held.keys()]))
    if (before.get(key)?.value !== held.get(key)?.value)
      overflowEvents.dispatchEvent(Object.assign(new Event('storage'), { key }));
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
  for (const name of heldNames())
    attempt(() => {
      const value = heldValue(name);
      if (value !== undefined) localStorage.setItem(name, value);
      release(name);
    });
}

export const followOtherTabs = (): (() => void) => database.watch(() => void syncOverflow());
