// The output of --help.

import type { FlagSpec } from './flags.ts';
import { alignTabs, tableTabs } from './tabwriter.ts';
import { type CommandNode, nameOfCommand } from './tree.ts';

export function flagLine({ name, short, kind, usage, default: value = '' }: FlagSpec): string {
  const type = kind === 'bool' ? '' : ` ${kind === 'array' ? 'stringArray' : kind}`;
  const suffix = ['', '0', '0s', 'false'].includes(value) ? '' : ` (default ${value})`;
  return `${short ? `-${short},` : '   '} --${name}${type}\t${usage}${suffix}`;
}

export function helpText(command: CommandNode, path: string[], commonFlags: FlagSpec[]): string {
  const { use, short, aliases, examples, commands, flags } = command;
  const sections = {
    Usage: [[...path.slice(0, -1), use, commands ? 'COMMAND' : '[options]'].join(' ')],
    Aliases: aliases && [[nameOfCommand(command), ...aliases].join(', ')],
    Examples: examples,
    'Available Commands': commands?.map((each) => `${nameOfCommand(each)}\t${each.short}`),
    Options: flags?.toSorted((a, b) => (a.name < b.name ? -1 : 1)).map(flagLine),
    'Global Options': !commands && commonFlags.filter(({ hidden }) => !hidden).map(flagLine),
  };
  const parts = Object.entries(sections).flatMap(([title, lines]) =>
    lines ? [`${title}:`, ...lines].join('\n  ') : [],
  );
  if (commands) parts.push(`Use "${path.join(' ')} <command> --help" for more information about a given command.`);
  return alignTabs(`${[short, ...parts].join('\n\n')}\n`, tableTabs);
}
