// A sandbox's settings. They are stored under its ID, as texts under the "drydock/..." keys of a sandbox file.

import { attempt } from '../../../base/lib/errors.ts';
import type { ClusterConfig } from '../../config/config.ts';
import { storedConfig } from '../../sandbox/stored-config.ts';
import { type Change, type LearnerDatabase, put, records, watchStore } from '../learner/records.ts';
import { currentSandbox } from './list.ts';

export type Settings = Record<string, string>;

const prefix = 'drydock/';

export const recordKeyOf = (id: string, key: string): string => `${id} ${key}`;

export function settingsOf(id: string, database: LearnerDatabase = records): Settings {
  const start = recordKeyOf(id, '');
  const own = database.entries('sandboxSettings').filter(([key]) => key.startsWith(start));
  return Object.fromEntries(own.map(([key, text]) => [key.slice(start.length), text]));
}

/** Undefined removes a setting. */
export const changingSettings = (id: string, settings: Partial<Settings>): Change[] =>
  Object.entries(settings).map(([key, text]) => put('sandboxSettings', recordKeyOf(id, key), text));

/** Stores settings durably and together. Rejects if storage is full. */
export const storeSettings = (id: string, settings: Partial<Settings>): Promise<void> =>
  records.commit(changingSettings(id, settings));

export const readSetting = (key: string, id = currentSandbox.id): string | null =>
  records.get('sandboxSettings', recordKeyOf(id, key)) ?? null;

export function writeSetting(key: string, text: string | undefined, id = currentSandbox.id): void {
  if (text !== (readSetting(key, id) ?? undefined)) records.write(...changingSettings(id, { [key]: text }));
}

/** `values`: JSON values, by name without the prefix. */
export const asSettings = (values: Record<string, unknown>): Settings =>
  Object.fromEntries(
    Object.entries(values).flatMap(([name, value]) =>
      value === undefined ? [] : [[prefix + name, JSON.stringify(value)]],
    ),
  );

/** A JSON setting, or `otherwise` if it is missing or unreadable. */
export function readStored<T>(name: string, otherwise: T, id?: string): T {
  const value = attempt(() => JSON.parse(readSetting(prefix + name, id) ?? ''));
  return value === undefined ? otherwise : value;
}

export const writeStored = (name: string, value: unknown, id?: string): void =>
  writeSetting(prefix + name, JSON.stringify(value), id);

export const removeStored = (name: string, id?: string): void => writeSetting(prefix + name, undefined, id);

export const configOf = (id?: string): ClusterConfig => storedConfig((key) => readSetting(key, id));

/** The names that begin with `under`, such as "lesson-state/". */
export const storedKeys = (under: string, id = currentSandbox.id): string[] =>
  Object.keys(settingsOf(id))
    .map((key) => key.slice(prefix.length))
    .filter((name) => name.startsWith(under));

/** Calls back when another tab changes a setting of the current sandbox, until the returned function is called. */
export const onOtherTab = (name: string, callback: () => void): (() => void) =>
  watchStore('sandboxSettings', (key, isOwn) => {
    if (!isOwn && key === recordKeyOf(currentSandbox.id, prefix + name)) callback();
  });
