// Quotes text for reuse as shell input, in each of bash's styles.

import { Reference, type State } from './state.ts';

const named: Record<string, string> = { '\n': 'n', '\t': 't', '\r': 'r', '\x1b': 'E', "'": "'", '\\': '\\' };
/** Control characters, raw bytes, and the characters that the parser normalizes. */
const invisible = /[\p{Cc}\udc80-\udcff\u00a0\u2007\u202f\u200b\u2060]/u;

function ansiQuoted(text: string): string | undefined {
  if (!invisible.test(text)) return undefined;
  const escaped = text.replace(new RegExp(`${invisible.source}|['\\\\]`, 'gu'), (char) => {
    const code = char.charCodeAt(0);
    return `\\${named[char] ?? (code < 128 || code >= 0xdc80 ? (code & 255).toString(8).padStart(3, '0') : `u${code.toString(16).padStart(4, '0')}`)}`;
  });
  return `$'${escaped}'`;
}

export const singleQuoted = (text: string): string => ansiQuoted(text) ?? `'${text.replaceAll("'", "'\\''")}'`;
export const doubleQuoted = (text: string): string => ansiQuoted(text) ?? `"${text.replace(/["\\$`]/g, '\\$&')}"`;
export const quotedIfNeeded = (text: string): string =>
  /^[\p{L}\w@%+=:,./-]+$/u.test(text) ? text : singleQuoted(text);
export const backslashQuoted = (text: string): string =>
  ansiQuoted(text) ?? (text.replace(/[ !"$&'()*,;<>?[\\\]^`{|}]|^[~#]/g, '\\$&') || "''");

/** The output of `declare -p NAME`. */
export function declarationOf(name: string, state: State): string | undefined {
  const value = state.variables.get(name) ?? state.value(name);
  const start = `declare -${state.attributesOf(name) || '-'} ${name}`;
  if (value === undefined) return state.variables.has(name) ? start : undefined;
  if (value instanceof Reference || typeof value === 'string') return `${start}=${doubleQuoted(String(value))}`;
  const entries = state
    .keys(name)
    .map(
      (key) =>
        `[${quotedIfNeeded(key) === key ? key : doubleQuoted(key)}]=${doubleQuoted(state.getAt(name, key) ?? '')}`,
    );
  return `${start}=(${entries.join(' ')}${value instanceof Map && entries.length > 0 ? ' ' : ''})`;
}
