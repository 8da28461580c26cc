// The command history and the typed aliases, which follow the learner from sandbox to sandbox.

import { currentSandbox } from '../../cluster/storage/sandboxes/list.ts';
import { getsLearnerProfile } from '../../cluster/storage/sandboxes/trust.ts';
import { isObject } from '../../lib/is-object.ts';
import type { ShellIo } from '../../shell/command.ts';
import { readStored, writeStored } from '../state/local-storage.ts';
import { maxHistory } from './line-editor.ts';

/** The commands that were typed in this sandbox. */
const sandboxHistoryKey = 'history';
const historyKey = 'shell-history';
const aliasesKey = 'shell-aliases';
/** The size limit of a stored history, in characters. localStorage is small, and a pasted script is one entry. */
const maxHistoryLength = 200_000;

const isIsolatedSandbox = () => !getsLearnerProfile(currentSandbox);

function readHistory(key: string): string[] {
  const stored = readStored<unknown>(key, []);
  return Array.isArray(stored) ? stored.filter((entry) => typeof entry === 'string') : [];
}

function append(key: string, entries: readonly string[]): void {
  const all = [...readHistory(key), ...entries].slice(-maxHistory);
  let length = all.reduce((sum, entry) => sum + entry.length, 0);
  while (length > maxHistoryLength) length -= all.shift()?.length ?? 0;
  writeStored(key, all);
}

/** The commands that only this sandbox has, followed by the learner's history. */
export function loadHistory(): string[] {
  const own = readHistory(sandboxHistoryKey);
  if (isIsolatedSandbox()) return own;
  // Earlier releases stored only the sandbox's history.
  if (own.length > 0 && readHistory(historyKey).length === 0) append(historyKey, own);
  const shared = readHistory(historyKey);
  const known = new Set(shared);
  return [...own.filter((entry) => !known.has(entry)), ...shared].slice(-maxHistory);
}

/** Stores a command, which may have several lines. A very long one must not displace the rest. */
export function recordCommand(command: string): void {
  for (const key of isIsolatedSandbox() ? [sandboxHistoryKey] : [sandboxHistoryKey, historyKey])
    if (command.length < maxHistoryLength / 4 && readHistory(key).at(-1) !== command) append(key, [command]);
}

function loadAliases(): Map<string, string> {
  const stored = isIsolatedSandbox() ? {} : readStored<unknown>(aliasesKey, {});
  const entries = Object.entries(isObject(stored) ? stored : {});
  return new Map(entries.filter((entry): entry is [string, string] => typeof entry[1] === 'string'));
}

function storeAlias(name: string, value: string | undefined): void {
  if (isIsolatedSandbox()) return;
  const aliases = loadAliases();
  if (value === undefined) aliases.delete(name);
  else aliases.set(name, value);
  writeStored(aliasesKey, Object.fromEntries(aliases));
}

export const typedAliases: NonNullable<ShellIo['typedAliases']> = { load: loadAliases, store: storeAlias };
