// The editor's texts that the file system has refused, by file name. Like the file journal (src/base/files/store/journal.ts),
// they are written to localStorage, which is synchronous and has a quota of its own. A sandbox file carries them as
// settings.

import { attempt } from '../../../base/lib/errors.ts';
import { currentSandbox } from '../sandboxes/list.ts';
import { readSetting, type Settings, storedKeys, writeSetting } from '../sandboxes/settings.ts';

const settingOf = (name: string) => `drydock/unsaved/${name}`;
const prefixOf = (id: string) => `drydock-journal/unsaved/${id}/`;

const journalOf = (id: string) =>
  (attempt(() => Object.entries<string>(localStorage)) ?? [])
    .filter(([key]) => key.startsWith(prefixOf(id)))
    .map(([key, json]) => [key.slice(prefixOf(id).length), json] as const);

export const unsavedEdits = {
  /** They may come from anyone's file. */
  list(id = currentSandbox.id): [name: string, edit: unknown][] {
    const names = storedKeys('unsaved/', id).map((key) => key.slice('unsaved/'.length));
    const carried = names.map((name) => [name, readSetting(settingOf(name), id) ?? ''] as const);
    const all = new Map([...carried, ...journalOf(id)]);
    return [...all].map(([name, json]) => [name, attempt(() => JSON.parse(json))]);
  },

  set(name: string, edit: { text: string; time: number }): void {
    attempt(() => localStorage.setItem(prefixOf(currentSandbox.id) + name, JSON.stringify(edit)));
  },

  remove(name: string): void {
    attempt(() => localStorage.removeItem(prefixOf(currentSandbox.id) + name));
    writeSetting(settingOf(name), undefined);
  },

  asSettings: (id: string): Settings =>
    Object.fromEntries(journalOf(id).map(([name, json]) => [settingOf(name), json])),

  clear(id: string): void {
    for (const [name] of journalOf(id)) localStorage.removeItem(prefixOf(id) + name);
  },
};
