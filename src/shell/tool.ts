// An entry of the command registry.

import { loadModule } from '../base/env/load-module.ts';
import type { ShellCommand } from './command.ts';

/** Commands that are loaded together on first use. Those with a summary get a line of their own in `help`. */
export const tool = <Name extends string>(
  names: Name[],
  load: () => Promise<Record<NoInfer<Name>, ShellCommand>>,
  summary = '',
) => ({
  names: names as string[],
  summary,
  load: async (name: string): Promise<ShellCommand> => (await loadModule(load))[name as Name],
});
