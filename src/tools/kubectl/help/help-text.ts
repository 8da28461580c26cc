// The output of --help and of `kubectl options`. Loaded on first use.

import { type FlagSpec, flagHelp } from '../../../base/command/flags.ts';
import { nameOfCommand } from '../../../base/command/tree.ts';
import type { Command, CommandEntry } from '../cli/command.ts';
import { globalFlags, ignoredGlobalFlags } from '../kube.ts';
import { examples } from './examples.ts';

const minRootNameWidth = 13;
const minSubcommandNameWidth = 11;
const columnGap = 3;

const flagsHelp = (flags: FlagSpec[], ignored: Record<string, string> = {}): string =>
  flags
    .filter((spec) => !spec.deprecated)
    .sort((a, b) => (a.name < b.name ? -1 : 1))
    .map((spec) =>
      flagHelp(ignored[spec.name] ? { ...spec, usage: `${spec.usage} Ignored: ${ignored[spec.name]}.` } : spec),
    )
    .join('\n');

export const optionsHelp = (): string =>
  `The following options can be passed to any command:\n\n${flagsHelp(globalFlags, ignoredGlobalFlags)}`;

export function rootHelp(groups: string[], registry: CommandEntry[]): string {
  const sections = groups.map((group) => {
    const entries = registry.filter((each) => each.group === group);
    const width = Math.max(minRootNameWidth, ...entries.map((each) => each.name.length)) + columnGap;
    const lines = entries.map((each) => `  ${each.name.padEnd(width)}${each.short}`);
    return `${group}\n${lines.join('\n')}`;
  });
  return `kubectl controls the Kubernetes cluster manager.

 Find more information at: https://kubernetes.io/docs/reference/kubectl/

${sections.join('\n\n')}

Usage:
  kubectl [flags] [options]

Use "kubectl <command> --help" for more information about a given command.
Use "kubectl options" for a list of global command-line options (applies to all commands).
`;
}

function usageLine(command: Command, path: string): string {
  const parent = path.split(' ').slice(0, -1).join(' ');
  let usage = `${parent} ${command.use}`.trim();
  const isGroupWithoutOperands = !command.run && !command.use.includes(' ');
  if (isGroupWithoutOperands) usage += ' [flags]';
  if (!command.use.includes('[options]')) usage += ' [options]';
  return usage;
}

/** The help of one command. */
export function helpText(command: Command, path: string): string {
  const parts = [command.long ?? `${command.short}.`];
  if (command.aliases?.length) parts.push(`Aliases:\n${[nameOfCommand(command), ...command.aliases].join(', ')}`);
  const ownExamples = examples[path.replace('kubectl ', '')] ?? {};
  const uses = Object.entries(ownExamples).map(([purpose, line]) => `  # ${purpose}\n  ${line}`);
  if (uses.length > 0) parts.push(`Examples:\n${uses.join('\n\n')}`);
  if (command.commands) {
    const width =
      Math.max(minSubcommandNameWidth, ...command.commands.map((each) => nameOfCommand(each).length)) + columnGap;
    const lines = command.commands.map((each) => `  ${nameOfCommand(each).padEnd(width)}${each.short}`);
    parts.push(`Available Commands:\n${lines.join('\n')}`);
  }
  if (command.flags?.length) parts.push(`Options:\n${flagsHelp(command.flags, command.ignoredFlags).trimEnd()}`);
  parts.push(`Usage:\n  ${usageLine(command, path)}`);
  const more = command.commands ? `Use "${path} <command> --help" for more information about a given command.\n` : '';
  return `${parts.join('\n\n')}\n\n${more}Use "kubectl options" for a list of global command-line options (applies to all commands).\n`;
}
