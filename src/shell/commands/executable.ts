// Runs a file as Linux does: it must be executable, and its `#!` line names the interpreter.

import { isExecutable } from '../../base/files/mode.ts';
import { basename } from '../../base/files/path.ts';
import { type CommandContext, err } from '../command.ts';
import { filesIn } from '../filesystem.ts';
import { errorSource } from '../interpreter/call-stack.ts';
import { quotedIfNeeded } from '../interpreter/quoting.ts';
import { script } from './bash.ts';
import { lineEndingHint, unsupportedReason } from './unsupported.ts';

const exitCodes = { cannotExecute: 126, notFound: 127 };
/** The rest of the line is a single argument. A carriage return is an ordinary character. */
const shebang = /^#![ \t]*(?<interpreter>[^ \t\n]+)[ \t]*(?<argument>[^\n]*?)[ \t]*(\n|$)/;
const maxShebangLength = 256;

/** The words that the interpreter gets before the file's name. */
function interpreterArguments(interpreter: string, argument: string): string[] {
  const isSplit = basename(interpreter) === 'env' && argument.startsWith('-S');
  if (isSplit) return argument.slice('-S'.length).trim().split(/\s+/);
  return argument === '' ? [] : [argument];
}

export async function runFile(name: string, args: string[], run: CommandContext): Promise<number> {
  function refuse(error: string, code: number, hint?: string): number {
    err(run, `${error}\n`);
    if (hint) run.io.hint?.(hint);
    return code;
  }
  const files = filesIn(run.state, run.io.files);
  const stats = await files.stat(name);
  const quoted = quotedIfNeeded(name);
  if (!stats) return refuse(`${errorSource(run.state)}: ${name}: No such file or directory`, exitCodes.notFound);
  if (stats.type === 'directory')
    return refuse(`${errorSource(run.state)}: ${name}: Is a directory`, exitCodes.cannotExecute);
  if (!isExecutable(stats.mode))
    return refuse(
      `${errorSource(run.state)}: ${name}: Permission denied`,
      exitCodes.cannotExecute,
      `Make it executable: chmod +x ${quoted}`,
    );

  const start = new TextDecoder().decode((await files.read(name))?.subarray(0, maxShebangLength));
  const { interpreter, argument = '' } = shebang.exec(start)?.groups ?? {};
  if (interpreter === undefined) return script(['--', name, ...args], run);

  if ((await files.stat(interpreter))?.type !== 'file') {
    const hint = interpreter.endsWith('\r')
      ? lineEndingHint(name)
      : (unsupportedReason(basename(interpreter)) ??
        `Its first line names ${interpreter}. For bash, write #!/bin/bash`);
    return refuse(
      `${errorSource(run.state)}: ${name}: cannot execute: required file not found`,
      exitCodes.notFound,
      hint,
    );
  }

  const words = interpreterArguments(interpreter, argument);
  const [program = ''] = words;
  if (basename(interpreter) === 'env' && /\s/.test(program)) {
    const hint = program.endsWith('\r')
      ? lineEndingHint(name)
      : `To pass options, write #!${interpreter} -S ${program}`;
    const shown = program.replace('\r', '\\r');
    return refuse(`${interpreter}: ‘${shown}’: No such file or directory`, exitCodes.notFound, hint);
  }
  return run.words([interpreter, ...words, name, ...args], { ...run, lookup: 'command' });
}
