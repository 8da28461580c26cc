// The output of --help.

import type { FlagSpec } from './flags.ts';
import { alignTabs, tableTabs } from './tabwriter.ts';
import { type CommandNode, nameOfCommand } from './tree.ts';

export function flagLine({ name, short, kind, usage, default: value = '' }: FlagSpec): string {
  const typeName = kind === 'array' ? 'stringArray' : kind;
  const type = kind === 'bool' ? '' : ` ${typeName}`;
  const suffix = ['', '0', '0s', 'false'].includes(value) ? '' : ` (default ${value})`;
  const shorthand = short ? `-${short},` : '   ';
  return `${shorthand} --${name}${type}\t${usage}${suffix}`;
}

export function helpText(command: CommandNode, path: string[], commonFlags: FlagSpec[]): string {
  const { use, short, aliases, examples, commands, flags } = command;
  const parts: string[] = [];
  const addSection = (title: string, lines: string[]) => parts.push([`${title}:`, ...lines].join('\n  '));
  const commandLine = (each: CommandNode) => `${nameOfCommand(each)}\t${each.short}`;

  const usage = [...path.slice(0, -1), use, commands ? 'COMMAND' : '[options]'].join(' ');
  addSection('Usage', [usage]);
  if (aliases) addSection('Aliases', [[nameOfCommand(command), ...aliases].join(', ')]);
  if (examples) addSection('Examples', examples);
  if (commands) addSection('Available Commands', commands.map(commandLine));
  if (flags) addSection('Options', flags.toSorted((a, b) => (a.name < b.name ? -1 : 1)).map(flagLine));
  if (commands) parts.push(`Use "${path.join(' ')} <command> --help" for more information about a given command.`);
  else addSection('Global Options', commonFlags.filter(({ hidden }) => !hidden).map(flagLine));

  const text = [short, ...parts].join('\n\n');
  return alignTabs(`${text}\n`, tableTabs);
}
