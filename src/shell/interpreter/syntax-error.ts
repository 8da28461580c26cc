// Reports a syntax error in a script, or in the text of `eval` or an alias.

import type { ScriptError } from '../../base/lib/shell-parser.ts';
import { type CommandContext, err } from '../command.ts';
import { errorSource } from './call-stack.ts';

export const syntaxErrorExitCode = 2;

/** Returns the exit code. */
export function reportSyntaxError({ message, pos, hint }: ScriptError, source: string, run: CommandContext): number {
  if (!run.isInline) run.state.place = { source, pos };
  err(run, `${errorSource(run.state)}: ${message}\n`);
  if (hint) run.io.hint?.(hint);
  return syntaxErrorExitCode;
}
