// The files as a command sees them: relative to the working directory, with programs, /dev/null and process
// substitutions.

import { FileError, type Stats } from '../base/files/file-system.ts';
import { mkdirHint } from '../base/files/mkdir-hint.ts';
import { absolute, dirname, standardDirectories } from '../base/files/path.ts';
import { inFolder, type ShellFiles } from '../base/files/shell-files.ts';
import { type CommandContext, hintAfterError } from './command.ts';
import type { State } from './interpreter/state.ts';
import { withProgramFiles } from './program-files.ts';

/** Best effort: the shell must start even when the file system is full. */
export async function createStandardDirectories(files: ShellFiles): Promise<void> {
  for (const path of standardDirectories)
    if (!(await files.lstat(path))) await files.mkdir(path, { recursive: true }).catch(() => {});
}

export function filesIn({ machine, folder, host }: State, stored: ShellFiles): ShellFiles {
  const files = withProgramFiles(stored, machine.programPaths, host !== undefined);
  const virtual = (path: string) => (path === '/dev/null' ? new Uint8Array() : machine.passing.get(path));
  const virtualStats = (path: string): Stats | undefined => {
    const content = virtual(path);
    return content && { type: 'file', size: content.length, mode: 0o666, mtime: machine.now(), ino: 0, nlink: 1 };
  };
  return inFolder(
    {
      ...files,
      stat: async (path) => virtualStats(path) ?? files.stat(path),
      lstat: async (path) => virtualStats(path) ?? files.lstat(path),
      realpath: async (path) => (virtual(path) ? path : files.realpath(path)),
      readFile: async (path) => virtual(path) ?? files.readFile(path),
      appendFile: async (path, content) => (virtual(path) ? undefined : files.appendFile(path, content)),
      async writeFile(path, content, options) {
        const sink = machine.sinks.get(path);
        if (!sink) return virtual(path) ? undefined : files.writeFile(path, content, options);
        await sink.write(content);
        await sink.end();
      },
    },
    folder,
  );
}

/** For a file that could not be created: the correction, if its directory is missing. */
export async function missingDirectoryHint(name: string, { state, io }: CommandContext): Promise<string | undefined> {
  const parent = dirname(absolute(name, state.folder));
  if (await io.files.lstat(parent)) return undefined;
  const directory = parent.startsWith(`${state.folder}/`) ? parent.slice(state.folder.length + 1) : parent;
  return mkdirHint(directory);
}

/** A program's `write`. If the directory is missing, it rejects with the program's own error, and a hint follows. */
export const fileWriter =
  (run: CommandContext, missingDirectoryError: (name: string) => Error): ShellFiles['write'] =>
  async (name, content, options) => {
    try {
      await filesIn(run.state, run.io.files).write(name, content, options);
    } catch (error) {
      if (!(error instanceof FileError && error.code === 'ENOENT')) throw error;
      hintAfterError(run, await missingDirectoryHint(name, run));
      throw missingDirectoryError(name);
    }
  };
