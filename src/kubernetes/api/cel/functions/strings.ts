// String functions: cel-go's ext.Strings (version 2) and Kubernetes' find and findAll.

import type { Declaration } from '../environment.ts';
import { findMatches } from '../regexp.ts';
import { CelError } from '../values.ts';
import { format } from './format.ts';

const outOfRange = (index: bigint | number) => new CelError(`index out of range: ${index}`);

function charAt(text: string, index: bigint): string {
  const characters = [...text];
  if (index < 0n || index > BigInt(characters.length)) throw outOfRange(index);
  return characters[Number(index)] ?? '';
}

function substring(text: string, start: bigint, end?: bigint): string {
  const characters = [...text];
  const size = BigInt(characters.length);
  const to = end ?? size;
  if (end !== undefined && start > end) throw new CelError(`invalid substring range. start: ${start}, end: ${to}`);
  if (start < 0n || start > size) throw outOfRange(start);
  if (to < 0n || to > size) throw outOfRange(to);
  return characters.slice(Number(start), Number(to)).join('');
}

function findFrom(text: string, part: string, offset: bigint, backwards: boolean): bigint {
  const characters = [...text];
  const wanted = [...part];
  if (part === '') return offset;
  if (offset < 0n) throw outOfRange(offset);
  if (offset >= characters.length) return -1n;
  const matchesAt = (i: number) => wanted.every((c, j) => characters[i + j] === c);
  if (backwards) {
    for (let i = Math.min(Number(offset), characters.length - wanted.length); i >= 0; i--) {
      if (matchesAt(i)) return BigInt(i);
    }
    return -1n;
  }
  for (let i = Number(offset); i <= characters.length - wanted.length; i++) if (matchesAt(i)) return BigInt(i);
  return -1n;
}

function replace(text: string, from: string, to: string, limit = -1n): string {
  if (from === '') return replaceEmpty(text, to, limit < 0n ? Infinity : Number(limit));
  if (limit < 0n) return text.replaceAll(from, () => to);
  let out = '';
  let rest = text;
  for (let i = 0n; i < limit; i++) {
    const at = rest.indexOf(from);
    if (at < 0) break;
    out += rest.slice(0, at) + to;
    rest = rest.slice(at + from.length);
  }
  return out + rest;
}

/** Go's strings.Replace of the empty string: before each character and at the end. */
function replaceEmpty(text: string, to: string, limit: number): string {
  const characters = [...text];
  const replaced = characters.map((character, index) => (index < limit ? to + character : character)).join('');
  return characters.length < limit ? replaced + to : replaced;
}

function split(text: string, separator: string, limit = -1n): string[] {
  if (limit === 0n) return [];
  if (limit === 1n) return [text];
  const parts = separator === '' ? [...text] : text.split(separator);
  if (limit < 0n || BigInt(parts.length) <= limit) return parts;
  const head = parts.slice(0, Number(limit) - 1);
  return [...head, parts.slice(Number(limit) - 1).join(separator)];
}

function findAll(text: string, source: string, limit = -1n): string[] {
  try {
    return findMatches(source, text, limit < 0n ? undefined : Number(limit));
  } catch (error) {
    throw new CelError(`Illegal regex: ${(error as Error).message}`);
  }
}

const find = (text: string, source: string): string => findAll(text, source, 1n)[0] ?? '';

const trim = (text: string) => text.replace(/^[\s\u0085]+|[\s\u0085]+$/gu, '');
const lower = (text: string) => text.replace(/[A-Z]/g, (c) => c.toLowerCase());
const upper = (text: string) => text.replace(/[a-z]/g, (c) => c.toUpperCase());

const quotes: Record<string, string> = {
  '\x07': '\\a',
  '\b': '\\b',
  '\f': '\\f',
  '\n': '\\n',
  '\r': '\\r',
  '\t': '\\t',
  '\v': '\\v',
  '\\': '\\\\',
  '"': '\\"',
};

function quote(text: string): string {
  const escaped = text.replace(/[\x07-\r\\"]/g, (character) => quotes[character] ?? character);
  return `"${escaped}"`;
}

export const stringFunctions: Declaration[] = [
  ['charAt', 'string.(int)string', charAt],
  ['indexOf', 'string.(string)int', (text: string, part: string) => findFrom(text, part, 0n, false)],
  ['indexOf', 'string.(string,int)int', (text: string, part: string, at: bigint) => findFrom(text, part, at, false)],
  [
    'lastIndexOf',
    'string.(string)int',
    (text: string, part: string) =>
      findFrom(text, part, BigInt(Math.max(0, [...text].length - [...part].length)), true),
  ],
  ['lastIndexOf', 'string.(string,int)int', (text: string, part: string, at: bigint) => findFrom(text, part, at, true)],
  ['lowerAscii', 'string.()string', lower],
  ['upperAscii', 'string.()string', upper],
  ['replace', 'string.(string,string)string', (text: string, from: string, to: string) => replace(text, from, to)],
  ['replace', 'string.(string,string,int)string', replace],
  ['split', 'string.(string)list(string)', (text: string, by: string) => split(text, by)],
  ['split', 'string.(string,int)list(string)', split],
  ['substring', 'string.(int)string', (text: string, start: bigint) => substring(text, start)],
  ['substring', 'string.(int,int)string', substring],
  ['trim', 'string.()string', trim],
  ['format', 'string.(list(dyn))string', format],
  ['strings.quote', '(string)string', quote],
  ['join', 'list(string).()string', (list: string[]) => list.join('')],
  ['join', 'list(string).(string)string', (list: string[], by: string) => list.join(by)],
  ['find', 'string.(string)string', find],
  ['findAll', 'string.(string)list(string)', (text: string, source: string) => findAll(text, source)],
  ['findAll', 'string.(string,int)list(string)', findAll],
];
