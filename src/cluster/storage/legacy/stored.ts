// Reads what releases up to 0.7 stored for this site in localStorage and IndexedDB, without changing it.

import { openDB } from 'idb';
import { databaseNames } from '../../../base/env/indexeddb-connection.ts';
import { readIndexedDbDisk } from '../../../base/env/worker/indexeddb-disk.ts';
import { sitePrefix } from '../../browser/site.ts';
import { fieldsOf } from '../../learner/fields.ts';
import { isTexts } from '../../learner/imported-lesson.ts';
import type { Sandbox } from '../../sandbox/kinds.ts';
import { dataOf, diskOf, firstId } from '../names.ts';
import { newEntry } from '../sandboxes/list.ts';
import type { Settings } from '../sandboxes/settings.ts';
import { isOldKey, isSharedKey, localKeys } from './detect.ts';
import { parse, progressPrefix } from './progress.ts';
import { isSandboxKey } from './settings.ts';

/** Followed by a sandbox's ID or, in format 1, by a slot. */
export const entryPrefix = 'drydock-clusters/';
/** The entry of a sandbox that was being written or deleted. */
export const unlisted = 'null';
/** Stands for a setting that had moved to the sandbox's archive. */
const placeholder = '@';
/** The first sandbox's keys have no ID. */
const scopedKey = /^(?:(?<id>(?:sandbox|separate)-[^/]+)\/)?(?<key>drydock\/.*)$/s;

export const archiveOf = (id: string): string => `${dataOf(id)}settings`;
export const commitRecordOf = (id: string): string => `${sitePrefix}${dataOf(id)}commit`;

/** By key, without the site's prefix. A value that the browser does not return is left for the next run. */
export function readLocalStorage(): Settings {
  const values: Settings = {};
  for (const name of localKeys()) {
    const value = localStorage.getItem(name);
    if (value === null) continue;
    if (isSharedKey(name)) values[name] = value;
    else if (isOldKey(name, sitePrefix)) values[name.slice(sitePrefix.length)] = value;
  }
  return values;
}

/** The sandbox that a key of localStorage belongs to, and the setting's key there. */
export function settingAt(stored: string): { id: string; key: string } | undefined {
  const { id = firstId, key } = scopedKey.exec(stored)?.groups ?? {};
  return key && isSandboxKey(key) ? { id, key } : undefined;
}

export async function readLearnerStore(store: 'lessons' | 'programs' | 'overflow'): Promise<unknown[]> {
  const name = `${sitePrefix}drydock-learner/${store}`;
  if (!(await databaseNames()).includes(name)) return [];
  const database = await openDB(name);
  try {
    return database.objectStoreNames.contains(store) ? await database.getAll(store) : [];
  } finally {
    database.close();
  }
}

/**
 * Applies the values that localStorage had no room for. Returns those of progress records that it has since replaced,
 * perhaps without knowledge of their passes.
 */
export async function applyOverflow(values: Settings): Promise<Settings> {
  const superseded: Settings = {};
  for (const record of await readLearnerStore('overflow')) {
    const { name, value, replaces } = fieldsOf(record);
    if (typeof name !== 'string' || typeof value !== 'string') continue;
    const key = name.slice(sitePrefix.length);
    if (values[key] === undefined || values[key] === replaces) values[key] = value;
    else if (key.startsWith(progressPrefix)) superseded[key] = value;
  }
  return superseded;
}

function readEntry(slotOrId: string, text: string): Sandbox | undefined {
  const { name, format: _, disposableAs, ...fields } = fieldsOf(parse(text));
  if (typeof name !== 'string') return undefined;
  const entry: Sandbox = { ...newEntry(name), foreign: undefined, ...fields, id: name };
  // The mark named the title, and lapsed with it.
  if (disposableAs && disposableAs === entry.title) entry.disposable = true;
  return name === slotOrId ? entry : { ...entry, slot: slotOrId, isolated: true };
}

/** By ID. Undefined stands for an unlisted one. */
export function entriesIn(values: Settings): Map<string, Sandbox | undefined> {
  const own = new Map<string, Sandbox | undefined>();
  const bySlot = new Map<string, Sandbox>();
  for (const [key, text] of Object.entries(values)) {
    if (!key.startsWith(entryPrefix)) continue;
    const name = key.slice(entryPrefix.length);
    const entry = readEntry(name, text);
    if (text === unlisted || entry?.id === name) own.set(name, entry);
    else if (entry) bySlot.set(entry.id, entry);
  }
  return new Map([...bySlot, ...own]);
}

export interface OldSandbox {
  /** Undefined if it was deleted or never finished. */
  entry: Sandbox | undefined;
  settings: Settings;
}

const recovered = (id: string): Sandbox => ({
  ...newEntry(id),
  title: 'Recovered sandbox',
  isolated: true,
  foreign: true,
});

/** Proves that a sandbox was complete, even if a crash lost its entry and settings. A damaged record proves that too. */
async function readCommitRecord(id: string): Promise<OldSandbox | undefined> {
  const disk = await readIndexedDbDisk(commitRecordOf(id));
  if (!(await disk.list()).includes('record')) return undefined;
  const { sandbox, settings } = fieldsOf(parse(new TextDecoder().decode(await disk.get('record'))));
  const entry = sandbox ? { ...newEntry(id), foreign: undefined, ...fieldsOf(sandbox), id } : recovered(id);
  return { entry, settings: isTexts(settings) ? settings : {} };
}

/** Leaves out a value that the browser has lost. */
async function withArchivedValues(id: string, settings: Settings): Promise<Settings> {
  const archived = Object.keys(settings).filter((key) => settings[key] === placeholder);
  if (archived.length === 0) return settings;
  const archive = await readIndexedDbDisk(archiveOf(id));
  const whole = { ...settings };
  for (const key of archived) {
    const bytes = await archive.get(key);
    if (bytes) whole[key] = new TextDecoder().decode(bytes);
    else delete whole[key];
  }
  return whole;
}

/** By ID. `initialId` is the site's first sandbox, which needed no entry. */
export async function readSandboxes(values: Settings, initialId: string): Promise<Map<string, OldSandbox>> {
  const databases = await databaseNames();
  const entries = entriesIn(values);
  const settings = new Map<string, Settings>();
  for (const [stored, text] of Object.entries(values)) {
    const { id, key } = settingAt(stored) ?? {};
    if (id && key) settings.set(id, Object.assign(settings.get(id) ?? {}, { [key]: text }));
  }
  const committed = databases
    .map((name) => name.split('/').at(-2) ?? '')
    .filter((id) => databases.includes(commitRecordOf(id)));

  const sandboxes = new Map<string, OldSandbox>();
  for (const id of new Set([...entries.keys(), ...settings.keys(), ...committed])) {
    // Only a plain site has a sandbox with this ID.
    if (id === firstId && initialId !== firstId) continue;
    const own = settings.get(id) ?? {};
    const record = entries.get(id) ? undefined : await readCommitRecord(id);
    let entry = entries.get(id) ?? record?.entry;
    if (!entry && !entries.has(id)) {
      const hasFiles = Object.keys(own).some((key) => key.startsWith('drydock/file/'));
      const hasDisks = databases.some((name) => name.startsWith(diskOf(id)));
      if (id === initialId) entry = { ...newEntry(id), foreign: undefined };
      else if (hasFiles || hasDisks) entry = recovered(id);
      else continue;
    }
    sandboxes.set(id, { entry, settings: await withArchivedValues(id, { ...record?.settings, ...own }) });
  }
  return sandboxes;
}
