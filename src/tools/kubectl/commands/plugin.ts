// kubectl plugin list: the files in PATH whose names begin with "kubectl-".

import { CliError } from '../../../base/command/errors.ts';
import { bool } from '../../../base/command/flags.ts';
import { basename, joinPath } from '../../../base/files/path.ts';
import type { Command } from '../cli/command.ts';
import type { KubectlIo } from '../io.ts';

/** Excludes kubectl-convert, because convert is built in. */
const pluginFileName = /^kubectl-(?!convert$)[^/]*$/;

/** Passed in by the registry, which imports this file. */
type BuiltinCommand = (words: string[]) => Promise<string | undefined>;

async function findPlugins(io: KubectlIo): Promise<string[]> {
  const paths: string[] = [];
  for (const directory of new Set(io.searchPath?.split(':').filter(Boolean))) {
    const names = await io.files.list(directory);
    if (!names)
      io.stderr(
        `Unable to read directory "${directory}" from your PATH: open ${directory}: no such file or directory. Skipping...\n`,
      );
    for (const name of names ?? []) if (pluginFileName.test(name)) paths.push(joinPath(directory, name));
  }
  return paths;
}

async function warningsFor(path: string, plugins: string[], { files }: KubectlIo, builtinCommand: BuiltinCommand) {
  const name = basename(path);
  const mode = (await files.stat?.(path))?.mode ?? 0;
  const first = plugins.find((each) => basename(each) === name);
  const words = name.split('-').slice(1);
  // Like upstream, this also reports the plugins of create, although they run.
  const builtin = (await builtinCommand(words)) ?? (await builtinCommand(words.slice(0, 1)));
  const warnings: string[] = [];
  const isExecutable = (mode & 0o111) !== 0;
  if (!isExecutable) warnings.push(`${path} identified as a kubectl plugin, but it is not executable`);
  if (first !== path) warnings.push(`${path} is overshadowed by a similarly named plugin: ${first}`);
  if (builtin) warnings.push(`${name} overwrites existing command: "kubectl ${builtin}"`);
  return warnings;
}

const list = (builtinCommand: BuiltinCommand): Command => ({
  use: 'list',
  short: "List all visible plugin executables on a user's PATH",
  arguments: 'none',
  flags: [bool('name-only', 'Print only the file name of each plugin, without its directory.')],
  async run({ kube, flags }) {
    const nameOnly = flags.bool('name-only');
    const plugins = await findPlugins(kube.io);
    if (plugins.length === 0) throw new CliError('unable to find any kubectl plugins in your PATH');
    kube.out('The following compatible plugins are available:\n\n');
    let count = 0;
    for (const path of plugins) {
      kube.out(`${nameOnly ? basename(path) : path}\n`);
      for (const warning of await warningsFor(path, plugins, kube.io, builtinCommand)) {
        kube.io.stderr(`  - warning: ${warning}\n`);
        count++;
      }
    }
    if (count === 0) return 0;
    throw new CliError(count === 1 ? 'one plugin warning was found' : `${count} plugin warnings were found`);
  },
});

export const pluginCommand = (builtinCommand: BuiltinCommand): Command => ({
  use: 'plugin',
  short: 'Provides utilities for interacting with plugins',
  long: 'A plugin is an executable file in PATH. The file kubectl-NAME provides the command kubectl NAME.',
  commands: [list(builtinCommand)],
});
