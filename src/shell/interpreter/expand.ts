// Word expansion in bash's order: braces, tilde, parameters and substitutions, field splitting, and globbing.

import { type Command, type HereDoc, type ParsedScript, parse, type Word, type WordPart } from 'unbash';
import type { ShellFiles } from '../../base/files/shell-files.ts';
import { memoize } from '../../base/lib/memoize.ts';
import { expandEscapes } from '../builtins/escapes.ts';
import { ExpansionError, FatalError } from '../command.ts';
import { filesIn } from '../filesystem.ts';
import { evaluate } from './arithmetic.ts';
import { expandBraces } from './braces.ts';
import { fieldsOf, type Piece } from './field-splitting.ts';
import { glob, isPattern } from './glob.ts';
import { checkLength, checkWordCount } from './limits.ts';
import { expandParameter } from './parameter.ts';
import { literal } from './pattern.ts';
import { endsInBracket, escapeRegex } from './regex.ts';
import type { State } from './state.ts';

export interface Expander {
  state: State;
  files: ShellFiles;
  /** What a script prints, for $(...). */
  output(script: ParsedScript): Promise<string>;
  /** The name of a file with what a script prints, for <(...). */
  outputFile(script: ParsedScript): Promise<string>;
  /** The name of a file that is a script's input, for >(...). */
  inputFile(script: ParsedScript): string;
}

const trailingNewlines = /(?<!\n)\n+$/;
const tildePrefix = /^(?<assignment>[A-Za-z_]\w*=)?(?<tilde>~[+-]?)(?=\/|$)/;
const tildeVariables: Record<string, string> = { '~+': 'PWD', '~-': 'OLDPWD' };

/** Unquoted text, in which a backslash quotes the next character. */
function literalPieces(text: string): Piece[] {
  const result: Piece[] = [];
  // The split alternates between plain text and escaped characters.
  for (const [i, segment] of text.split(/\\(.)/s).entries()) {
    const quoted = i % 2 === 1;
    const isLineContinuation = quoted && segment === '\n';
    if (segment !== '' && !isLineContinuation) result.push({ text: segment, quoted });
  }
  return result;
}

async function partPieces(part: WordPart, by: Expander, quoted: boolean): Promise<Piece[]> {
  const substituted = (text: string): Piece[] => [{ text, quoted, pattern: !quoted, split: !quoted }];
  switch (part.type) {
    case 'Literal':
      return quoted ? [{ text: part.value, quoted }] : literalPieces(part.text);
    case 'Glob':
    case 'ExtendedGlob': {
      if (!part.parts || !/[$`'"]/.test(part.text)) return [{ text: part.text, quoted: false, pattern: true }];
      const open = part.text.slice(0, part.parts[0]!.pos - part.pos);
      const close = part.text.slice(part.parts.at(-1)!.end - part.pos);
      const all = [...literalPieces(open), ...(await expandParts(part.parts, by, quoted)), ...literalPieces(close)];
      return all.map((each) => ({ ...each, pattern: !each.quoted }));
    }
    case 'SingleQuoted':
      // In "${x:-'a'}", single quotes are ordinary characters.
      return [{ text: quoted ? await expandText(part.text, by) : part.value, quoted: true }];
    case 'AnsiCQuoted':
      return [{ text: expandEscapes(part.text.slice(2, -1)), quoted: true }];
    case 'DoubleQuoted':
    case 'LocaleString': {
      const inner = await expandParts(part.parts, by, true);
      // Without arguments, "$@" gives no field, whereas "" gives an empty one.
      if (inner.length === 0 && part.parts.length > 0) return [];
      return [{ text: '', quoted: true }, ...inner.map((each) => ({ ...each, quoted: true }))];
    }
    case 'SimpleExpansion': {
      const name = part.text.slice(1);
      if (name === '@' || (name === '*' && !quoted)) {
        const { positional } = by.state;
        return positional.map((text, i) => ({
          ...substituted(text)[0]!,
          next: i < positional.length - 1,
          isJoined: name === '*',
        }));
      }
      const value = by.state.get(name);
      if (value === undefined && by.state.options.nounset)
        throw new FatalError(`${/^\d/.test(name) ? '$' : ''}${name}: unbound variable`);
      return substituted(value ?? '');
    }
    case 'ParameterExpansion':
      return await expandParameter(part, by.state, quoted, {
        text: (word) => expandToString(word, by),
        pattern: (word) => patternOf(word, by),
        pieces: (word, inQuotes) => pieces(word, by, inQuotes),
      });
    case 'CommandExpansion': {
      const output = part.script ? await by.output(part.script) : '';
      return substituted(output.replace(trailingNewlines, ''));
    }
    case 'ArithmeticExpansion': {
      const expression = part.text.startsWith('$[') ? part.text.slice(2, -1) : part.text.slice(3, -2);
      return substituted(String(await arithmetic(expression, by)));
    }
    case 'ProcessSubstitution':
      if (!part.script) return [{ text: '', quoted: true }];
      return [
        { text: part.operator === '>' ? by.inputFile(part.script) : await by.outputFile(part.script), quoted: true },
      ];
    case 'BraceExpansion':
      return [...literalPieces('{'), ...(await pieces(wordFrom(`''${part.text.slice(1)}`), by))];
  }
}

const asHereDocument = memoize(
  (text) => (parse(`: <<__END__\n${text}\n__END__`).commands[0]!.command as Command).redirects[0] as HereDoc,
);

/** Expands parameters and substitutions, and leaves quotes as they are. */
export const expandText = async (text: string, by: Expander): Promise<string> =>
  /[$`\\]/.test(text) ? (await hereDocument(asHereDocument(text), by)).slice(0, -1) : text;

/** What is substituted into a subscript is escaped, so that `count[$key]++` works with any key. */
export async function arithmetic(text: string, by: Expander): Promise<bigint> {
  const parts = text.includes('[') ? asHereDocument(text).body.parts : undefined;
  let source = parts ? '' : await expandText(text, by);
  let depth = 0;
  for (const part of parts ?? []) {
    const value = joined(await partPieces(part, by, true), by.state);
    if (part.type === 'Literal') depth += value.split('[').length - value.split(']').length;
    source += depth > 0 && part.type !== 'Literal' ? value.replace(/[[\]"'\\]/g, '\\$&') : value;
    checkLength(source.length);
  }
  // The here-document added a newline.
  if (parts) source = source.slice(0, -1);
  const withoutDoubleQuotes = source.replace(/(\\.)|"/gs, '$1');
  return evaluate(withoutDoubleQuotes, by.state);
}

/** Expands the parts in order, because a part may change a variable. */
async function expandParts(parts: readonly WordPart[], by: Expander, quoted: boolean): Promise<Piece[]> {
  const all: Piece[] = [];
  let length = 0;
  for (const part of parts)
    for (const piece of await partPieces(part, by, quoted)) {
      length += piece.text.length;
      checkLength(length);
      all.push(piece);
    }
  return all;
}

const tildeValue = (prefix: string, state: State) => state.get(tildeVariables[prefix] ?? 'HOME') ?? prefix;

/** In an argument that looks like an assignment, as in `env FILE=~/a`, a tilde also expands after the "=". */
async function pieces(word: Word, by: Expander, quoted = false, isArgument = false): Promise<Piece[]> {
  if (quoted && !word.parts) return [{ text: word.text.replace(/\\([$`"\\}])/g, '$1'), quoted }];
  const all = word.parts ? await expandParts(word.parts, by, quoted) : literalPieces(word.text);
  const first = all[0];
  if (quoted || !first) return all;
  const { assignment = '', tilde } = tildePrefix.exec(word.text)?.groups ?? {};
  if (!tilde || (assignment && !isArgument)) return all;
  const expanded = { text: assignment + tildeValue(tilde, by.state), quoted: true };
  const remainder = { ...first, text: first.text.slice(assignment.length + tilde.length) };
  return [expanded, remainder, ...all.slice(1)];
}

function joined(all: Piece[], state: State): string {
  let result = '';
  for (const { text, next, isJoined } of all) {
    result += text;
    if (next) result += isJoined ? state.separator : ' ';
  }
  return result;
}

/** Expands a word without field splitting or globbing. */
export const expandToString = async (word: Word, by: Expander): Promise<string> =>
  joined(await pieces(word, by), by.state);

/** In the value of an assignment, a tilde also expands after a colon. */
export async function expandAssigned(word: Word, by: Expander): Promise<string> {
  const all = await pieces(word, by);
  for (const piece of all)
    if (!piece.quoted && !piece.split)
      piece.text = piece.text.replace(/(?<=:)~(?=[/:]|$)/g, (tilde) => tildeValue(tilde, by.state));
  return joined(all, by.state);
}

/** Expands a word as a pattern. Quoted parts are literal. */
export async function patternOf(word: Word, by: Expander): Promise<string> {
  const extended = by.state.options.extglob && /[?*+@!]\(/.test(word.text) ? patternFrom(word.text) : word;
  // The parser leaves the wildcard of ${x#*(} as unquoted text.
  const escaped = ({ text, quoted }: Piece) => (quoted ? literal(text) : text.replace(/[\\()|]/g, '\\$&'));
  return (await pieces(extended, by)).map((piece) => (piece.pattern ? piece.text : escaped(piece))).join('');
}

/** A word as a regular expression, in which quoted parts are literal. */
export async function regexOf(word: Word, by: Expander): Promise<string> {
  let source = '';
  const append = (all: Piece[]) => {
    for (const { text, quoted } of all) source += quoted && !endsInBracket(source) ? escapeRegex(text) : text;
  };
  if (!word.parts) append(literalPieces(word.text));
  for (const part of word.parts ?? []) append(await partPieces(part, by, false));
  return source;
}

/** Reparses the operand of ${x##...} as a pattern of [[ ]], where the parser recognizes extglob groups. */
function patternFrom(text: string): Word {
  const command = parse(`[[ x == ${text} ]]`).commands[0]?.command;
  const expression = command?.type === 'TestCommand' ? command.expression : undefined;
  return expression?.type === 'TestBinary' ? expression.right : wordFrom(text);
}

/** The arguments that words become. */
export async function expandWords(words: readonly Word[], by: Expander): Promise<string[]> {
  const result: string[] = [];
  let length = 0;
  for (const word of words) {
    const hasBraces = by.state.options.braceexpand && word.parts?.some((part) => part.type === 'BraceExpansion');
    const variants = hasBraces ? expandBraces(word.text).map(wordFrom) : [word];
    for (const variant of variants)
      for (const field of await expandWord(variant, by)) {
        length += field.length;
        checkLength(length);
        result.push(field);
        checkWordCount(result.length);
      }
  }
  return result;
}

/** Parses text as one word. Text that is not exactly one word becomes a word without parts. */
export function wordFrom(text: string): Word {
  const command = parse(`: ${text}`).commands[0]?.command;
  const word = command?.type === 'Command' ? command.suffix[0] : undefined;
  return word?.type === 'Word' && word.text === text
    ? word
    : { type: 'Word', text, value: text, pos: 0, end: text.length };
}

async function expandWord(word: Word, by: Expander): Promise<string[]> {
  const fields: { text: string; pattern: string; mayGlob: boolean }[] = [];
  let field: { text: string; pattern: string; mayGlob: boolean } | undefined;
  const add = (text: string, mayGlob: boolean) => {
    field ??= { text: '', pattern: '', mayGlob: false };
    field.text += text;
    field.pattern += mayGlob ? text : literal(text);
    if (mayGlob && /[*?[(]/.test(text)) field.mayGlob = true;
  };
  const end = () => {
    if (field) fields.push(field);
    field = undefined;
  };
  const quoted = false;
  const isArgument = true;
  for (const piece of await pieces(word, by, quoted, isArgument)) {
    if (piece.split) {
      const parts = fieldsOf(piece.text, by.state.get('IFS'));
      parts.forEach(({ text, begun }, i) => {
        if (i > 0) end();
        if (text !== '' || begun) add(text, piece.pattern === true);
      });
    } else if (piece.text !== '' || piece.quoted) add(piece.text, piece.pattern === true);
    if (piece.next) end();
  }
  end();
  const result: string[] = [];
  for (const { text, pattern, mayGlob } of fields) {
    const { options } = by.state;
    const isGlob = mayGlob && !options.noglob && isPattern(pattern);
    const found = isGlob ? await glob(pattern, filesIn(by.state, by.files), options) : [text];
    if (found.length === 0 && options.failglob) throw new ExpansionError(`no match: ${text}`);
    const words = found.length > 0 || options.nullglob ? found : [text];
    for (const each of words) {
      result.push(each);
      checkWordCount(result.length);
    }
  }
  return result;
}

/** The text of a here-document. */
export async function hereDocument({ operator, delimiter, body }: HereDoc, by: Expander): Promise<string> {
  const stripTabs = (text: string) => (operator === '<<-' ? text.replace(/^\t+/gm, '') : text);
  if (delimiter?.quoted) return stripTabs(body.text);
  if (!body.parts)
    return stripTabs(body.text).replace(/\\([\\$`]|\n)/g, (_all, char: string) => (char === '\n' ? '' : char));
  let text = '';
  for (const part of body.parts) {
    if (part.type !== 'Literal') {
      for (const piece of await partPieces(part, by, true)) text += piece.next ? `${piece.text} ` : piece.text;
    } else if (operator === '<<-') {
      const atLineStart = text === '' || text.endsWith('\n');
      const leadingTabs = atLineStart ? /^\t+/gm : /(?<=\n)\t+/g;
      text += part.value.replace(leadingTabs, '');
    } else {
      text += part.value;
    }
    checkLength(text.length);
  }
  return text;
}
