// What API clients such as kubectl, helm and kn share: their streams, files and kubeconfig.

import { CliError } from '../../base/command/errors.ts';
import type { CommandNode } from '../../base/command/tree.ts';
import { interruptedExitCode } from '../../base/lib/exit-codes.ts';
import { type CommandContext, err, out, type ShellCommand, type ShellIo, stdoutIsTty } from '../command.ts';
import { filesIn, fileWriter } from '../filesystem.ts';
import { externalEditor } from './external-editor.ts';
import { kubeconfigOf } from './ssh/kubeconfig.ts';
import { recordResponse } from './why/failed-commands.ts';

const openError = (name: string) => new CliError(`open ${name}: no such file or directory`);

/** Runs an API client with the shell's streams, working directory and KUBECONFIG. */
export async function runClient(run: CommandContext, client: (io: ShellIo) => Promise<number>): Promise<number> {
  const { io, state } = run;
  const borrowed = run.input.lend();
  const terminal = run.input.terminal ? io.tty : undefined;
  const tty = terminal && {
    get columns() {
      return terminal.columns;
    },
    get rows() {
      return terminal.rows;
    },
    onResize: terminal.onResize.bind(terminal),
    ...(terminal.setRaw ? { setRaw: terminal.setRaw.bind(terminal) } : {}),
    prints: stdoutIsTty(run),
  };
  const edit = externalEditor(run);
  const clientIo: ShellIo = {
    ...io,
    ...(edit ? { edit } : {}),
    files: { ...filesIn(state, io.files), write: fileWriter(run, openError) },
    ...kubeconfigOf(run),
    searchPath: state.get('PATH'),
    onResponse: (response) => recordResponse(run, response),
    stdout: (data) => out(run, data),
    stderr: (data) => err(run, data),
    stdin: run.input.given ? borrowed.stream : undefined,
    tty,
    signal: run.signal,
  };
  try {
    const code = await client(clientIo);
    return run.signal?.aborted && code === 0 ? interruptedExitCode : code;
  } finally {
    borrowed.end();
    state.machine.commands++;
  }
}

export const clientCommand = (
  tree: CommandNode,
  client: (words: string[], io: ShellIo, shell: CommandContext) => Promise<number>,
): ShellCommand =>
  Object.assign((words: string[], run: CommandContext) => runClient(run, (io) => client(words, io, run)), { tree });
