// The command history and the typed aliases, which follow the learner from sandbox to sandbox.

import {
  currentSandbox,
  getsLearnerProfile,
  learnerSettings,
  listSandboxes,
  readStored,
  removeStored,
  writeStored,
} from '../../cluster/storage/index.ts';
import type { ShellIo } from '../../shell/command.ts';
import { maxHistory } from './line-editor.ts';

/** A sandbox's setting: the commands that were typed in it. */
const sandboxHistoryKey = 'history';
/** The size limit of a stored history, in characters. A pasted script is one entry. */
const maxHistoryLength = 200_000;

const isIsolatedSandbox = () => !getsLearnerProfile(currentSandbox);

function sandboxHistory(): string[] {
  const stored = readStored<unknown>(sandboxHistoryKey, []);
  return Array.isArray(stored) ? stored.filter((entry) => typeof entry === 'string') : [];
}

const learnerHistory = () => learnerSettings.get('shell-history') ?? [];

function withCommand(history: readonly string[], command: string): string[] {
  const all = [...history, ...(history.at(-1) === command ? [] : [command])].slice(-maxHistory);
  let length = all.reduce((sum, entry) => sum + entry.length, 0);
  while (length > maxHistoryLength) length -= all.shift()?.length ?? 0;
  return all;
}

/** The commands that only this sandbox has, followed by the learner's history. */
export function loadHistory(): string[] {
  const own = sandboxHistory();
  if (isIsolatedSandbox()) return own;
  const shared = learnerHistory();
  const known = new Set(shared);
  return [...own.filter((entry) => !known.has(entry)), ...shared].slice(-maxHistory);
}

/** Stores a command, which may have several lines. A very long one must not displace the rest. */
export function recordCommand(command: string): void {
  if (command.length >= maxHistoryLength / 4) return;
  writeStored(sandboxHistoryKey, withCommand(sandboxHistory(), command));
  if (!isIsolatedSandbox()) learnerSettings.set('shell-history', withCommand(learnerHistory(), command));
}

/** Deletes the history of all the learner's sandboxes. A sandbox with a history of its own deletes only that. */
export function clearHistory(): void {
  removeStored(sandboxHistoryKey);
  if (isIsolatedSandbox()) return;
  learnerSettings.set('shell-history', []);
  for (const { id } of listSandboxes()) removeStored(sandboxHistoryKey, id);
}

/** Calls back when any terminal has deleted the history that this sandbox shares. */
export const onHistoryCleared = (callback: () => void): (() => void) =>
  learnerSettings.watch('shell-history', () => !isIsolatedSandbox() && learnerHistory().length === 0 && callback());

const loadAliases = () =>
  new Map(Object.entries(isIsolatedSandbox() ? {} : (learnerSettings.get('shell-aliases') ?? {})));

function storeAlias(name: string, value: string | undefined): void {
  if (isIsolatedSandbox()) return;
  const aliases = loadAliases();
  if (value === undefined) aliases.delete(name);
  else aliases.set(name, value);
  learnerSettings.set('shell-aliases', Object.fromEntries(aliases));
}

export const typedAliases: NonNullable<ShellIo['typedAliases']> = { load: loadAliases, store: storeAlias };
