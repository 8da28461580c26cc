// The `history` builtin of a terminal.

import { messageOf } from '../../base/lib/errors.ts';
import { type CommandContext, out } from '../command.ts';
import { parseOptions, report } from './arguments.ts';

export interface CommandHistory {
  /** Oldest first. */
  readonly entries: readonly string[];
  /** Also deletes the stored history. */
  clear(): void;
}

const usageExitCode = 2;

function show({ entries }: CommandHistory, [count, ...extra]: string[], run: CommandContext): number {
  if (count !== undefined && !/^\d+$/.test(count)) return report(run, `history: ${count}: numeric argument required`);
  if (extra.length > 0) return report(run, 'history: too many arguments');
  const lines = entries.map((entry, index) => `${String(index + 1).padStart(5)}  ${entry}\n`);
  out(run, lines.slice(Math.max(0, lines.length - Number(count ?? lines.length))).join(''));
  return 0;
}

export function runHistory(args: string[], history: CommandHistory, run: CommandContext): number {
  try {
    const { flags, operands } = parseOptions(args, 'cwa', 'dnrps');
    if (flags.has('c')) history.clear();
    // -w and -a write the history file, and each command is already stored.
    return flags.size > 0 ? 0 : show(history, operands, run);
  } catch (error) {
    report(run, `history: ${messageOf(error)}`);
    return usageExitCode;
  }
}
