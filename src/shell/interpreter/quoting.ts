// Quotes text for reuse as shell input, in each of bash's styles.

import type { State } from './state.ts';
import { Reference } from './values.ts';

const named: Record<string, string> = { '\n': 'n', '\t': 't', '\r': 'r', '\x1b': 'E', "'": "'", '\\': '\\' };
/** Control characters, raw bytes, and the characters that the prompt normalizes. */
const invisible = /[\p{Cc}\udc80-\udcff\u00a0\u2007\u202f\u200b\u2060]/u;
const safeWord = /^[\p{L}\w@%+=:,./-]+$/u;
const shellSpecials = /[ !"$&'()*,;<>?[\\\]^`{|}]|^[~#]/g;

const needsAnsiEscape = new RegExp(`${invisible.source}|['\\\\]`, 'gu');

function ansiEscape(char: string): string {
  if (named[char]) return `\\${named[char]}`;
  const code = char.charCodeAt(0);
  const isAsciiOrRawByte = code < 0x80 || code >= 0xdc80;
  if (!isAsciiOrRawByte) return `\\u${code.toString(16).padStart(4, '0')}`;
  const byte = code & 0xff;
  return `\\${byte.toString(8).padStart(3, '0')}`;
}

export function ansiQuoted(text: string): string | undefined {
  if (!invisible.test(text)) return undefined;
  const escaped = text.replace(needsAnsiEscape, ansiEscape);
  return `$'${escaped}'`;
}

export const singleQuoted = (text: string): string => ansiQuoted(text) ?? `'${text.replaceAll("'", "'\\''")}'`;
export const doubleQuoted = (text: string): string => ansiQuoted(text) ?? `"${text.replace(/["\\$`]/g, '\\$&')}"`;
export const quotedIfNeeded = (text: string): string => (safeWord.test(text) ? text : singleQuoted(text));
export const backslashQuoted = (text: string): string =>
  ansiQuoted(text) ?? (text.replace(shellSpecials, '\\$&') || "''");

/** The output of `declare -p NAME`. */
export function declarationOf(name: string, state: State): string | undefined {
  const value = state.variables.get(name) ?? state.value(name);
  const start = `declare -${state.attributesOf(name) || '-'} ${name}`;
  if (value === undefined) return state.variables.has(name) ? start : undefined;
  if (value instanceof Reference || typeof value === 'string') return `${start}=${doubleQuoted(String(value))}`;
  const entries = state.keys(name).map((key) => {
    const subscript = quotedIfNeeded(key) === key ? key : doubleQuoted(key);
    return `[${subscript}]=${doubleQuoted(state.getAt(name, key) ?? '')}`;
  });
  const trailingSpace = value instanceof Map && entries.length > 0 ? ' ' : '';
  return `${start}=(${entries.join(' ')}${trailingSpace})`;
}
