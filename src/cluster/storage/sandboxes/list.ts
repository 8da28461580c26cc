// The list of the learner's sandboxes, and the one that this tab shows.
//
// Invariant: one transaction lists a sandbox with its settings, and one removes them.

import { randomHex } from '../../../base/env/random.ts';
import { wallNow } from '../../../base/env/scaled-clock.ts';
import { systemRandom } from '../../../base/env/system-random.ts';
import type { Sandbox } from '../../sandbox/kinds.ts';
import { type Change, put, records, update, watchStore } from '../learner/records.ts';
import { firstId, idPrefix } from '../names.ts';

export const newSandboxId = (): string => idPrefix + randomHex(systemRandom, 12);

export const newEntry = (id: string): Sandbox => ({
  id,
  title: 'My sandbox',
  created: wallNow(),
  opened: wallNow(),
  foreign: false,
});

/** Its entry when the page loaded. */
export let currentSandbox: Sandbox = newEntry(firstId);

export function setCurrentSandbox(sandbox: Sandbox): void {
  currentSandbox = { ...sandbox };
}

/** Most recently opened first. */
export const listSandboxes = (): Sandbox[] =>
  records
    .entries('sandboxes')
    .map(([, sandbox]) => sandbox)
    .sort((a, b) => b.opened - a.opened);

export const findSandbox = (idOrSlot: string): Sandbox | undefined =>
  records.get('sandboxes', idOrSlot) ?? listSandboxes().find(({ slot }) => slot === idOrSlot);

export function requireSandbox(id: string): Sandbox {
  const sandbox = records.get('sandboxes', id);
  if (!sandbox) throw new Error(`the sandbox ${JSON.stringify(id)} does not exist`);
  return sandbox;
}

/** Calls back when any tab changes the list, until the returned function is called. */
export const watchSandboxes = (callback: () => void): (() => void) => watchStore('sandboxes', callback);

/** The changes that list a new sandbox. */
export const listing = (sandbox: Sandbox): Change[] => [
  put('claims', sandbox.id, true),
  put('sandboxes', sandbox.id, sandbox),
];

/** Does nothing to a sandbox that has been deleted. */
export function updateSandbox(id: string, change: Partial<Omit<Sandbox, 'id'>>): void {
  records.write(update('sandboxes', id, (sandbox) => sandbox && { ...sandbox, ...change }));
}

export function renameSandbox(id: string, title: string): void {
  if (!title.trim()) throw new Error('the name of a sandbox may not be empty');
  updateSandbox(requireSandbox(id).id, { title: title.trim(), disposable: false });
  if (id === currentSandbox.id) currentSandbox.title = title.trim();
}

/** Clears the disposable mark. */
export function keepSandbox(id: string): void {
  if (findSandbox(id)?.disposable) updateSandbox(id, { disposable: false });
}

/** Clears the foreign mark. Only the learner's explicit statement may lead here. */
export const adoptAsOwn = (id: string): void => updateSandbox(id, { foreign: false });
