// Reads the commands of a shell script without running it.

import { type Command, parse, type Redirect, type SyntaxNode, type Word, type WordPart } from 'unbash';
import { parseScript } from './shell-parser.ts';

/** All nodes of a script's syntax tree, in order, including those in substitutions. Syntax errors are skipped. */
export function nodesOf(script: string): SyntaxNode[] {
  const nodes: SyntaxNode[] = [];
  // Serializing also visits the parts of words, which the parser computes lazily.
  JSON.stringify(parse(script), (_, value) => {
    if (value?.type) nodes.push(value);
    return value;
  });
  return nodes;
}

export const commandsOf = (script: string): Command[] => nodesOf(script).filter((node) => node.type === 'Command');

export const redirectsOf = ({ prefix, suffix }: Command): Redirect[] =>
  [...prefix, ...suffix].filter((item) => item.type === 'Redirect');

type Variables = Record<string, string>;

function partValue(part: WordPart, variables: Variables | undefined): string {
  if (part.type === 'DoubleQuoted') return join(part.parts, variables);
  if (variables && part.type === 'SimpleExpansion') return variables[part.text.slice('$'.length)] ?? '';
  if (variables && part.type === 'ParameterExpansion' && part.text === `\${${part.parameter}}`)
    return variables[part.parameter] ?? '';
  // The parser leaves the quotes in {a,"b"} and ["a"].
  if ('parts' in part && part.parts?.length) {
    const opening = part.text.slice(0, part.parts[0]!.pos - part.pos);
    const closing = part.text.slice(part.parts.at(-1)!.end - part.pos);
    return opening + join(part.parts, variables) + closing;
  }
  return 'value' in part ? part.value : part.text;
}

const join = (parts: readonly WordPart[], variables: Variables | undefined): string =>
  parts.map((part) => partValue(part, variables)).join('');

const wordValue = ({ value, parts }: Word, variables: Variables | undefined): string =>
  parts ? join(parts, variables) : value;

function textsOf(items: Command['suffix'], variables?: Variables): string[] {
  return items.flatMap((item) => {
    if (item.type === 'Word') return wordValue(item, variables);
    if (item.type !== 'Assignment') return [];
    return item.value.type === 'Word' ? `${item.name}=${wordValue(item.value, variables)}` : item.text;
  });
}

/** A command's name and arguments, without quotes. Expansions stay as they are written. */
export const wordsOf = ({ name, suffix }: Command): string[] => (name ? textsOf([name, ...suffix]) : []);

/**
 * The words of a line, including leading assignments, without quotes. With `variables`, $NAME and ${NAME} are expanded.
 * Throws a SyntaxError unless the line is empty or one simple command without redirections.
 */
export function shellSplit(line: string, variables?: Variables): string[] {
  const { commands, error } = parseScript(line);
  if (error) throw new SyntaxError(error.message);
  const [first, ...others] = commands;
  if (!first) return [];
  const { command, background } = first;
  if (command.type !== 'Command' || command.redirects.length > 0 || background || others.length > 0)
    throw new SyntaxError('expected one command, without shell operators: quote any | & ; < or >');
  const { prefix, name, suffix } = command;
  return textsOf([...prefix, ...(name ? [name] : []), ...suffix], variables);
}
