// What `drydock whatif` and `drydock explore` share: they read manifests, print a report, and exit with 2 for bad input.

import { Readable } from 'node:stream';
import { CliError } from '../base/command/errors.ts';
import type { Flags } from '../base/command/flags.ts';
import { messageOf } from '../base/lib/errors.ts';
import { errorText, usageExitCode } from '../experiments/whatif/command.ts';
import { limits } from '../experiments/whatif/input/limits.ts';
import type { FileSource } from '../experiments/whatif/input/read-manifests.ts';
import type { Screen } from '../experiments/whatif/text/terminal-text.ts';
import { localFiles } from './bridge/files/local-files.ts';

/** The width of the report in a pipe or a CI log. */
const logColumns = 120;

export interface Terminal {
  files: FileSource;
  screen: Screen;
  stdout(text: string): void;
  stderr(text: string): void;
  /** Only set if stderr is a terminal. */
  showStatus: ((text: string) => void) | undefined;
}

/** Reports the errors of `read` as bad usage. */
export function parseRequest<Request>(flags: Flags, read: (flags: Flags) => Request): Request {
  try {
    const request = read(flags);
    if (flags.list('filename').some((path) => /^https?:\/\//.test(path))) {
      throw new Error('-f does not download; pipe the manifests to -f -');
    }
    return request;
  } catch (error) {
    throw new CliError(messageOf(error));
  }
}

function openTerminal(flags: Flags): Terminal {
  const { stdout, stderr } = process;
  const readsStdin = flags.list('filename').includes('-');
  const stdin = readsStdin ? (Readable.toWeb(process.stdin) as ReadableStream<Uint8Array>) : undefined;
  return {
    files: { files: localFiles(limits.bytes), stdin },
    screen: { columns: (stdout.isTTY && stdout.columns) || logColumns, color: stdout.isTTY && stdout.hasColors() },
    stdout: (text) => void stdout.write(text),
    stderr: (text) => void stderr.write(text),
    showStatus: stderr.isTTY && process.env['TERM'] !== 'dumb' ? (text) => stderr.write(text) : undefined,
  };
}

/** `run` resolves with the exit code, and rejects for bad input. */
export async function runReportCommand(
  program: string,
  flags: Flags,
  run: (terminal: Terminal) => Promise<number>,
): Promise<void> {
  // A reader that has left, such as `head`, does not change the exit code.
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code === 'EPIPE') return;
    process.stderr.write(errorText(program, error));
    process.exit(usageExitCode);
  });
  process.stderr.on('error', () => {});
  process.exitCode = await run(openTerminal(flags)).catch((error: unknown) => {
    process.stderr.write(errorText(program, error));
    return usageExitCode;
  });
  // After an error, an open pipe would keep the process alive.
  process.stdin.destroy();
}
