// Every command and subcommand of kubectl, for tests over the whole table.

import { nameOfCommand } from '../../../base/command/tree.ts';
import type { Command } from '../cli/command.ts';
import { registry } from '../commands/registry.ts';

function flatten(command: Command, parent = ''): [path: string, command: Command][] {
  const path = parent + nameOfCommand(command);
  return [[path, command], ...(command.commands ?? []).flatMap((each) => flatten(each, `${path} `))];
}

export const allCommands = (await Promise.all(registry.map(({ load }) => load()))).flatMap((each) => flatten(each));

/** The arguments of kubectl in an example, without the shell syntax around it. */
export const argumentsOf = (example: string): string => /kubectl (.*?)( [|>&].*|\))?$/.exec(example)![1]!;
