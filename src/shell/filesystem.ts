// The files as a command sees them: relative to the working directory, with programs, /dev/null and process
// substitutions.

import { FileError, type Stats } from '../files/file-system.ts';
import { absolute, dirname, standardDirectories } from '../files/path.ts';
import { inFolder, type ShellFiles } from '../files/shell-files.ts';
import { type CommandContext, err } from './command.ts';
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

/** Runs `create`. If the directory of `name` is missing, creates it with a warning and retries, for compatibility. */
export async function withParents<T>(name: string, run: CommandContext, create: () => Promise<T>): Promise<T> {
  try {
    return await create();
  } catch (error) {
    const parent = dirname(absolute(name, run.state.folder));
    const isMissing = error instanceof FileError && error.code === 'ENOENT';
    if (!isMissing || name === '' || (await run.io.files.lstat(parent))) throw error;
    await run.io.files.mkdir(parent, { recursive: true });
    err(run, `warning: created the missing directory ${run.state.abbreviate(parent)}. On Linux, run mkdir -p first.\n`);
    return create();
  }
}
