// The shell's commands that are real programs, compiled to WebAssembly. See docs/reference/terminal.md.

import { programUrl } from '#shell-assets';
import { loadModule } from '../../base/env/load-module.ts';
import type { ShellCommand } from '../command.ts';
import { moduleAt } from './modules.ts';
import { programs } from './programs/manifest.ts';

let host: typeof import('./run.ts') | undefined;

const program =
  (name: string, source: URL): ShellCommand =>
  async (args, run) => {
    const url = programUrl(source);
    const [loaded, module] = await loadModule(() => Promise.all([host ?? import('./run.ts'), moduleAt(url)]));
    host = loaded;
    return host.runProgram({ module, url: url.href }, name, args, run);
  };

const compiled: Record<string, ShellCommand> = Object.fromEntries(
  Object.values(programs).flatMap(({ url, commands }) => commands.map((name) => [name, program(name, url)])),
);

export const programCommands: Record<string, ShellCommand> = {
  ...compiled,
  less: compiled.cat!,
  more: compiled.cat!,
  pager: compiled.cat!,
  gunzip: (args, run) => compiled.gzip!(['-d', ...args], run),
  zcat: (args, run) => compiled.gzip!(['-cd', ...args], run),
};
