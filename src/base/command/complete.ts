// Finds what a command tree expects at the cursor.

import { type FlagSpec, Flags, helpFlag, valueProblem } from './flags.ts';
import { scan } from './scan.ts';
import { type CommandNode, descend, nameOfCommand } from './tree.ts';

export interface Position {
  command: CommandNode;
  path: string[];
  /** The flags and operands before the cursor. */
  flags: Flags;
  args: string[];
  /** The word at the cursor is `prefix + word`, where the prefix is "--name=" or empty. */
  prefix: string;
  word: string;
  /** The candidates that the tree knows: subcommands, flags and choices. */
  keywords: string[];
  /** What else is expected: a flag's value ("--namespace"), an operand ("RELEASE"), or nothing (""). */
  slot: string;
}

/** In a usage line: everything from the first flag on. */
const usageFlags = / \[?-.*/;
const usagePunctuation = / ?\.\.\.|[[\]<>]/g;
const flagWithEquals = /^(?<prefix>--?(?<name>[\w-]+)=)/;
/** A placeholder that lists its values, such as "on|off". */
const alternatives = /^[a-z][\w-]*\|/;

function spellings({ name, short, bare, hidden, deprecated }: FlagSpec, style = 'pflag'): string[] {
  if (hidden || deprecated) return [];
  if (style === 'go' || name === short) return [`-${name}`];
  const needsEquals = bare === undefined && style === 'pflag';
  const long = needsEquals ? `--${name}=` : `--${name}`;
  return short ? [long, `-${short}`] : [long];
}

function placeholder({ use }: CommandNode, index: number): string {
  const operands = use.replace(usageFlags, '').replace(usagePunctuation, '').split(' ').slice(1);
  const repeated = use.includes('...') ? operands.at(-1) : undefined;
  return operands[index] ?? repeated ?? '';
}

export async function positionIn(root: CommandNode, words: string[], typed: string): Promise<Position> {
  const globals = [...(root.globalFlags ?? [])];
  if (root.commands) globals.push(helpFlag);
  const flagsOf = ({ flags = [] }: CommandNode) => [
    ...flags,
    ...globals.filter(({ name }) => !flags.some((own) => own.name === name)),
  ];
  let found = descend(root, root.commands && words[0] === 'help' ? words.slice(1) : words, flagsOf);
  const { path } = found;
  if (found.command.load) {
    found = descend(await found.command.load(), found.args, flagsOf);
    path.push(...found.path.slice(1));
  }

  const { command } = found;
  const flags = new Flags(flagsOf(command));
  const args: string[] = [];
  const position = { command, path, flags, args, prefix: '', word: typed, keywords: [], slot: '' };
  const valueFor = ({ name, choices }: FlagSpec) => ({
    ...position,
    keywords: choices ?? [],
    slot: choices ? '' : `--${name}`,
  });
  for (const token of scan(found.args, flags.specs(), command)) {
    if (token.type === 'end') return { ...position, slot: '--' };
    if (token.type === 'error' && token.spec) return valueFor(token.spec);
    if (token.type === 'operand') args.push(token.value);
    if (token.type === 'flag' && !valueProblem(token.spec.kind, token.value)) flags.set(token.spec, token.value);
  }

  if (typed.startsWith('-') && !(command.passesArguments && args.length > 0)) {
    const { prefix = '', name } = flagWithEquals.exec(typed)?.groups ?? {};
    const spec = name ? flags.specs().find((each) => each.name === name || each.short === name) : undefined;
    if (spec) return { ...valueFor(spec), prefix, word: typed.slice(prefix.length) };
    return { ...position, keywords: flags.specs().flatMap((each) => spellings(each, command.style)) };
  }
  if (command.commands) return { ...position, keywords: args.length === 0 ? command.commands.map(nameOfCommand) : [] };
  const slot = placeholder(command, args.length);
  return alternatives.test(slot) ? { ...position, keywords: slot.split('|') } : { ...position, slot };
}
