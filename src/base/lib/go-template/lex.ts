// Splits a template into text and the tokens of its actions, applying trim markers and dropping comments.

import { escapes } from './format.ts';
import { bytesOf, stringOf } from './value.ts';

export interface Source {
  name: string;
  text: string;
}

export interface Token {
  /** An action starts with "{{" and ends with "}}". */
  text: string;
  offset: number;
  /** Output outside of actions. */
  literal?: true;
}

export function position({ text }: Source, offset: number): [line: number, column: number] {
  const lines = text.slice(0, offset).split('\n');
  return [lines.length, lines.at(-1)!.length];
}

export class ParseError extends Error {
  readonly location: string;
  readonly detail: string;
  constructor(source: Source, offset: number, detail: string) {
    const location = `${source.name}:${position(source, offset)[0]}`;
    super(`template: ${location}: ${detail}`);
    this.location = location;
    this.detail = detail;
  }
}

const isSpace = (char: string | undefined) => char === ' ' || char === '\n' || char === '\t' || char === '\r';
const tokenKinds = {
  closingDelimiter: /-?\}\}/,
  string: /"(?:\\.|[^"\\\n])*"/,
  rawString: /`[^`]*`/,
  character: /'(?:\\.|[^'\\\n])+'/,
  number: /[+-]?\.?\d(?:[eEpP][+-]|[\w.])*/,
  name: /[$.]?[\p{L}\d_]+/u,
  punctuation: /:=|[$.()|,=]/,
};
const tokenSources = Object.values(tokenKinds).map(({ source }) => source);
const tokenPattern = new RegExp(tokenSources.join('|'), 'uy');
const commentEnd = /^\*\/(\s-)?\}\}/;
const escapeSequence = /\\(x\p{AHex}{2}|u\p{AHex}{4}|U000\p{AHex}{5}|[0-3][0-7]{2}|.)/gu;
const integerLiteral = /^(?<sign>[+-]?)(?<digits>0x[\da-f]+|0b[01]+|0o?[0-7]+|0|[1-9]\d{0,18})$/i;
const hexFloatLiteral = /^(?<whole>[+-]?0x[\da-f]*)(?:\.(?<fraction>[\da-f]*))?p(?<exponent>[+-]?\d+)$/i;

function describeInvalid(char: string | undefined): string {
  if (char === undefined) return 'unclosed action';
  if (char === '"') return 'unterminated quoted string';
  if (char === '`') return 'unterminated raw quoted string';
  if (char === '{' || char === '}') return `unexpected "${char}" in operand`;
  const hex = char.charCodeAt(0).toString(16).toUpperCase();
  return `bad character U+${hex.padStart(4, '0')} '${char}'`;
}

export function lex(source: Source): Token[] {
  const { text } = source;
  const tokens: Token[] = [];
  let offset = 0;
  while (offset < text.length) {
    const open = text.indexOf('{{', offset);
    const trims = open >= 0 && text[open + 2] === '-' && isSpace(text[open + 3]);
    let end = open < 0 ? text.length : open;
    while (trims && end > offset && isSpace(text[end - 1])) end--;
    if (end > offset) tokens.push({ text: text.slice(offset, end), offset, literal: true });
    if (open < 0) break;

    offset = open + (trims ? '{{- '.length : '{{'.length);
    if (text.startsWith('/*', offset)) {
      const close = text.indexOf('*/', offset + 2);
      if (close < 0) throw new ParseError(source, open, 'unclosed comment');
      const delimiter = commentEnd.exec(text.slice(close, close + '*/ -}}'.length))?.[0];
      if (!delimiter) throw new ParseError(source, open, 'comment ends before closing delimiter');
      offset = close + delimiter.length;
    } else {
      tokens.push({ text: '{{', offset: open });
      do {
        while (isSpace(text[offset])) offset++;
        tokenPattern.lastIndex = offset;
        const token = tokenPattern.exec(text)?.[0];
        if (!token || (token === '-}}' && !isSpace(text[offset - 1]))) {
          throw new ParseError(source, offset, describeInvalid(text[offset]));
        }
        tokens.push({ text: token === '-}}' ? '}}' : token, offset });
        offset += token.length;
      } while (tokens.at(-1)!.text !== '}}');
    }

    const trimsAfter = text.endsWith('-}}', offset);
    while (trimsAfter && isSpace(text[offset])) offset++;
  }
  return tokens;
}

/** The value of a string or character literal; undefined if it has an invalid escape. */
export function unquote(literal: string): string | undefined {
  const body = literal.slice(1, -1);
  if (literal[0] === '`') return body.replaceAll('\r', '');
  if (!body.includes('\\')) return body;
  let valid = true;
  const text = body.replace(escapeSequence, (_, code: string) => {
    if (code === literal[0]) return code;
    const isSingleCharacter = code.length < 3; // It may be a surrogate pair.
    if (isSingleCharacter) {
      valid &&= escapes.letters.includes(code);
      return escapes.characters[escapes.letters.indexOf(code)] ?? '';
    }
    const isOctal = /^\d/.test(code);
    const point = Number(isOctal ? `0o${code}` : `0x${code.slice(1)}`);
    const isByte = isOctal || code.startsWith('x');
    return isByte ? stringOf(Uint8Array.of(point)) : String.fromCodePoint(point);
  });
  // Escaped bytes may together form a UTF-8 character.
  return valid ? stringOf(bytesOf(text)) : undefined;
}

/** An integer in Go's syntax, with any base prefix. */
export function parseInteger(text: string): bigint | undefined {
  const { sign, digits } = integerLiteral.exec(text.replaceAll('_', ''))?.groups ?? {};
  if (!digits) return undefined;
  // A leading zero means octal.
  const magnitude = BigInt(digits.replace(/^0(?=\d)/, '0o'));
  return BigInt.asIntN(64, sign === '-' ? -magnitude : magnitude);
}

/** A decimal or hexadecimal ("0x1.8p3") floating-point literal; NaN if it is neither. */
export function parseFloatLiteral(literal: string): number {
  const text = literal.replaceAll('_', '');
  const { whole, fraction = '', exponent } = hexFloatLiteral.exec(text)?.groups ?? {};
  if (!whole) return Number(text);
  const mantissa = Number.parseInt(whole + fraction, 16);
  const fractionBits = 4 * fraction.length;
  return mantissa * 2 ** (Number(exponent) - fractionBits);
}
