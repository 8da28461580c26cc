// Narrows the shell parser's syntax tree to the subset that hollow nodes simulate. Any other construct declines the
// whole script before it has an effect.

import type * as ast from 'unbash';
import { parseScript } from '../../../base/lib/shell-parser.ts';
import { type Stream, Unsupported } from './context.ts';

export type Expansion = { variable: string; quoted: boolean } | { substitution: Step[]; quoted: boolean };
export type Word = ({ text: string } | Expansion)[];

type Redirect = { stream: Stream; copyOf: Stream } | { stream: Stream; target: Word; append: boolean };

export interface Command {
  words: Word[];
  redirects: Redirect[];
}

/** `while true` or `until false`. */
export interface EndlessLoop {
  body: Step[];
  conditionStatus: number;
}

export interface Step {
  /** The operator before this step, if any. */
  operator: ast.LogicalOperator | undefined;
  /** Whether && or || follows, which exempts the step from `sh -e`. */
  isTested: boolean;
  action: { pipeline: Command[] } | EndlessLoop;
}

const constructNames: Partial<Record<ast.SyntaxNode['type'], string>> = {
  AnsiCQuoted: "$'...' quoting",
  ArithmeticCommand: 'an arithmetic command',
  ArithmeticExpansion: 'arithmetic expansion',
  ArithmeticFor: 'a "for" loop',
  Assignment: 'a variable assignment',
  BraceExpansion: 'brace expansion',
  BraceGroup: 'a command group in braces',
  Case: 'a "case" statement',
  Coproc: 'a coprocess',
  ExtendedGlob: 'a wildcard',
  For: 'a "for" loop',
  Function: 'a function definition',
  Glob: 'a wildcard',
  HereDoc: 'a here-document',
  HereString: 'a here-string',
  If: 'an "if" statement',
  LocaleString: '$"..." quoting',
  Negation: 'negation with "!"',
  ProcessSubstitution: 'process substitution',
  Redirected: 'the redirection of a compound command',
  Select: 'a "select" loop',
  Subshell: 'a subshell',
  TestCommand: 'a [[ ]] test',
  Time: 'the keyword "time"',
  While: 'a loop in a pipeline',
};

/** No user's name starts with a digit, so a word such as ~5s is plain text. */
const homeDirectory = /^~(?!\d)/;
const ownHomeDirectory = /^~(\/|$)/;
const variableName = /^[A-Za-z_]\w*$/;

const unsupported = ({ type }: ast.SyntaxNode) => new Unsupported(constructNames[type] ?? type);

/** Throws Unsupported if the script is invalid or leaves the subset. */
export function stepsOfScript(script: string): Step[] {
  const { commands, error } = parseScript(script);
  if (error) throw new Unsupported(`an invalid script (${error.message})`);
  return toSteps(commands);
}

function toSteps(statements: readonly ast.Statement[]): Step[] {
  return statements.flatMap(({ command, background }) => {
    if (background) throw new Unsupported('a background job (&)');
    if (command.type !== 'AndOr') return { operator: undefined, isTested: false, action: toAction(command) };
    return command.commands.map((node, index) => ({
      operator: command.operators[index - 1],
      isTested: index < command.operators.length,
      action: toAction(node),
    }));
  });
}

function toAction(node: ast.PipelineNode): Step['action'] {
  if (node.type === 'While') return toLoop(node);
  if (node.type !== 'Pipeline') return { pipeline: [toCommand(node)] };

  const [prefix] = node.prefixes;
  if (prefix) throw unsupported(prefix);
  if (node.operators.includes('|&')) throw new Unsupported('the operator "|&"');
  for (const reader of node.commands.slice(1)) {
    if (reader.type === 'Command' && reader.name?.value.split('/').at(-1) !== 'tee') {
      throw new Unsupported('a pipe to a command other than "tee"');
    }
  }
  return { pipeline: node.commands.map(toCommand) };
}

function toLoop({ kind, clause, body }: ast.While): EndlessLoop {
  const condition = soleWordOf(clause);
  const isEndless = kind === 'while' ? condition === 'true' || condition === ':' : condition === 'false';
  if (!isEndless) throw new Unsupported(`the condition of the "${kind}" loop`);
  return { body: toSteps(body.commands), conditionStatus: kind === 'while' ? 0 : 1 };
}

function soleWordOf({ commands }: ast.CompoundList): string | undefined {
  const [statement] = commands;
  if (!statement || commands.length > 1 || statement.background) return undefined;
  const { command } = statement;
  if (command.type !== 'Command' || command.prefix.length > 0 || command.suffix.length > 0) return undefined;
  return command.name?.value;
}

function toCommand(node: ast.CommandNode): Command {
  if (node.type !== 'Command') throw unsupported(node);
  const assignment = node.prefix.find(({ type }) => type === 'Assignment');
  if (assignment) throw unsupported(assignment);
  const words = node.name ? [node.name, ...node.args] : [];
  return { words: words.map(toWord), redirects: node.redirects.map(toRedirect) };
}

function toRedirect(node: ast.Redirection): Redirect {
  if (node.type !== 'Redirect') throw unsupported(node);
  const { operator, descriptor, target } = node;
  if (!target || !['>', '>>', '>&'].includes(operator)) throw new Unsupported(`the redirection "${operator}"`);
  if (descriptor?.type === 'FileDescriptorVariable') throw new Unsupported('a named file descriptor');

  const stream = toStream(String(descriptor?.value ?? 1));
  if (operator === '>&') return { stream, copyOf: toStream(target.value) };
  return { stream, target: toWord(target), append: operator === '>>' };
}

function toStream(descriptor: string): Stream {
  if (descriptor === '1') return 'stdout';
  if (descriptor === '2') return 'stderr';
  throw new Unsupported(`the file descriptor "${descriptor}"`);
}

function toWord(node: ast.CommandArgument): Word {
  if (node.type !== 'Word') throw unsupported(node);
  const word: Word = node.parts?.flatMap((part) => toParts(part, false)) ?? [{ text: node.value }];
  if (!homeDirectory.test(node.text)) return word;

  const [first, ...rest] = word;
  if (!ownHomeDirectory.test(node.text) || !first || !('text' in first)) throw new Unsupported('tilde expansion');
  return [{ variable: 'HOME', quoted: true }, { text: first.text.slice('~'.length) }, ...rest];
}

function toParts(part: ast.WordPart, quoted: boolean): Word {
  switch (part.type) {
    case 'Literal':
      // A line continuation leaves an empty literal, which must not become an argument.
      return part.value === '' ? [] : [{ text: part.value }];
    case 'SingleQuoted':
      return [{ text: part.value }];
    case 'DoubleQuoted':
      return [{ text: '' }, ...part.parts.flatMap((child) => toParts(child, true))];
    case 'SimpleExpansion':
    case 'ParameterExpansion': {
      const variable = part.type === 'SimpleExpansion' ? part.text.slice('$'.length) : part.text.slice('${'.length, -1);
      if (!variableName.test(variable)) throw new Unsupported(`the expansion ${part.text}`);
      return [{ variable, quoted }];
    }
    case 'CommandExpansion':
      if (!part.script || part.script.errors?.length) throw new Unsupported('an invalid command substitution');
      return [{ substitution: toSteps(part.script.commands), quoted }];
    default:
      throw unsupported(part);
  }
}
