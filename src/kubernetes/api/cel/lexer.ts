// CEL's tokens (the lexical part of the language definition), and errors that point into the text.

type TokenKind = 'ident' | 'int' | 'uint' | 'double' | 'string' | 'bytes' | 'op' | 'end';

export interface Token {
  kind: TokenKind;
  /** The token as written in the source. */
  text: string;
  /** Offset in code units. */
  at: number;
  /** A literal's value. */
  value?: string | bigint | number | Uint8Array;
}

export interface Issue {
  at: number;
  message: string;
  /** What cel-go appends to the message, which means nothing to a user. */
  suffix?: string;
}

/**
 * The expression cannot be compiled. The message is laid out as cel-go does: "ERROR: <input>:1:5: ..." with the line
 * and a pointer under it.
 */
export class CompileError extends Error {
  readonly issues: readonly Issue[];
  constructor(source: string, issues: readonly Issue[]) {
    super(issues.map((issue) => showIssue(source, issue)).join('\n'));
    this.issues = issues;
  }
}

const maxAscii = 127;
const fullWidthDot = '\uff0e';
const fullWidthCaret = '\uff3e';

function showIssue(source: string, { at, message, suffix = '' }: Issue): string {
  const before = source.slice(0, at).split('\n');
  const line = before.length;
  const column = [...(before[line - 1] ?? '')].length;
  const text = (source.split('\n')[line - 1] ?? '').replaceAll('\t', ' ');
  const characters = [...text];
  const wide = (character: string | undefined) => character !== undefined && character.codePointAt(0)! > maxAscii;
  const dots = characters.slice(0, column).map((character) => (wide(character) ? fullWidthDot : '.'));
  const caret = wide(characters[column]) ? fullWidthCaret : '^';
  const pointer = dots.join('') + caret;
  return `ERROR: <input>:${line}:${column + 1}: ${message}${suffix}\n | ${text}\n | ${pointer}`;
}

const operators = [
  '&&',
  '||',
  '==',
  '!=',
  '<=',
  '>=',
  '?',
  ':',
  '.',
  ',',
  '(',
  ')',
  '[',
  ']',
  '{',
  '}',
  '+',
  '-',
  '*',
  '/',
  '%',
  '!',
  '<',
  '>',
];

const space = /(?:\s|\/\/[^\n]*)*/y;
const identifier = /[A-Za-z_][A-Za-z0-9_]*/y;
const escapedIdentifier = /`[a-zA-Z0-9_.\-/ ]+`/y;
const double = /(?:\d+\.\d+(?:[eE][+-]?\d+)?|\d+[eE][+-]?\d+|\.\d+(?:[eE][+-]?\d+)?)/y;
const integer = /(?:0x[0-9a-fA-F]+|\d+)(u|U)?/y;
const quoteStart = /(?:[rR]?[bB]|[bB]?[rR])?(?:"""|'''|"|')/y;

function match(pattern: RegExp, text: string, at: number): string | undefined {
  pattern.lastIndex = at;
  return pattern.exec(text)?.[0];
}

/** Throws a CompileError. */
export function tokenize(source: string): Token[] {
  const out: Token[] = [];
  let at = 0;
  for (;;) {
    at += match(space, source, at)?.length ?? 0;
    if (at >= source.length) {
      out.push({ kind: 'end', text: '<EOF>', at: source.length });
      return out;
    }
    const token = next(source, at);
    out.push(token);
    at += token.text.length;
  }
}

function next(source: string, at: number): Token {
  const start = match(quoteStart, source, at);
  if (start !== undefined) return quoted(source, at, start);
  const name = match(identifier, source, at);
  if (name !== undefined) return { kind: 'ident', text: name, at };
  const escaped = match(escapedIdentifier, source, at);
  if (escaped !== undefined) return { kind: 'ident', text: escaped, at };
  const real = match(double, source, at);
  if (real !== undefined) return { kind: 'double', text: real, at, value: Number(real) };
  const whole = match(integer, source, at);
  if (whole !== undefined) {
    const unsigned = /u$/i.test(whole);
    const value = BigInt(unsigned ? whole.slice(0, -1) : whole);
    return { kind: unsigned ? 'uint' : 'int', text: whole, at, value };
  }
  const operator = operators.find((each) => source.startsWith(each, at));
  if (operator !== undefined) return { kind: 'op', text: operator, at };
  const rest =
    source[at] === '"' || source[at] === "'" ? source.slice(at) : String.fromCodePoint(source.codePointAt(at)!);
  throw new CompileError(source, [{ at, message: `Syntax error: token recognition error at: '${rest}'` }]);
}

function malformedLiteral(source: string, at: number): CompileError {
  const [restOfLine] = source.slice(at).split('\n');
  return new CompileError(source, [{ at, message: `Syntax error: token recognition error at: '${restOfLine}'` }]);
}

function quoted(source: string, at: number, start: string): Token {
  const prefix = start.replace(/["']+$/, '').toLowerCase();
  const quote = start.slice(prefix.length);
  const raw = prefix.includes('r');
  const bytes = prefix.includes('b');
  let i = at + start.length;
  for (; i < source.length; i++) {
    if (source.startsWith(quote, i)) break;
    if (source[i] === '\\' && !raw) i++;
    else if (quote.length === 1 && (source[i] === '\n' || source[i] === '\r')) throw malformedLiteral(source, at);
  }
  if (i >= source.length) throw malformedLiteral(source, at);

  const body = source.slice(at + start.length, i).replace(/\r\n?/g, '\n');
  const text = source.slice(at, i + quote.length);
  const kind = bytes ? 'bytes' : 'string';
  if (!raw) return { kind, text, at, value: unescapeBody(source, at, body, bytes) };
  return { kind, text, at, value: bytes ? new TextEncoder().encode(body) : body };
}

const simpleEscapes: Record<string, string> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
  '\\': '\\',
  "'": "'",
  '"': '"',
  '`': '`',
  '?': '?',
};

/** A valid escape, a stray backslash, or literal text. */
const stringPieces = [
  /\\[xX](?<hex>[0-9a-fA-F]{2})/,
  /\\(?<unicode>u[0-9a-fA-F]{4}|U[0-9a-fA-F]{8})/,
  /\\(?<octal>[0-3][0-7]{2})/,
  /\\(?<simple>[abfnrtv\\'"`?])/,
  /\\/,
  /(?<literal>[^\\]+)/,
];
const stringPiece = new RegExp(stringPieces.map(({ source }) => source).join('|'), 'g');

function unescapeBody(source: string, at: number, body: string, bytes: boolean): string | Uint8Array {
  const out: number[] = [];
  let text = '';
  const encoder = new TextEncoder();
  const put = (piece: string) => {
    if (bytes) out.push(...encoder.encode(piece));
    else text += piece;
  };
  const putByte = (code: number) => {
    if (bytes) out.push(code);
    else text += String.fromCodePoint(code);
  };
  const putCodePoint = (code: number) => {
    const maxCode = bytes ? 0xff : 0x10ffff;
    const isSurrogate = code >= 0xd800 && code < 0xe000;
    if (code > maxCode || isSurrogate) throw new CompileError(source, [{ at, message: 'invalid unicode code point' }]);
    put(String.fromCodePoint(code));
  };

  for (const piece of body.matchAll(stringPiece)) {
    const { literal, simple, hex, octal, unicode } = piece.groups ?? {};
    if (literal) put(literal);
    else if (simple) put(simpleEscapes[simple] as string);
    else if (hex) putByte(Number.parseInt(hex, 16));
    else if (octal) putByte(Number.parseInt(octal, 8));
    else if (unicode) putCodePoint(Number.parseInt(unicode.slice(1), 16));
    else throw malformedLiteral(source, at);
  }
  return bytes ? Uint8Array.from(out) : text;
}
