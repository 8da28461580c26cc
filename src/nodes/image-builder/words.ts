// Splits the text of an instruction into words.

import { attempt } from '../../base/lib/errors.ts';

/** The elements of a JSON array, of any type. */
export function jsonElements(text: string): unknown[] | undefined {
  return text.startsWith('[') ? attempt(() => JSON.parse(text)) : undefined;
}

/** The exec form, `["a", "b"]`. Anything else is the shell form. */
export function jsonArray(text: string): string[] | undefined {
  const elements = jsonElements(text);
  return elements?.every((each) => typeof each === 'string') ? elements : undefined;
}

const wordPattern = (escaped: string) => {
  // A quote that is not closed extends to the end of the text.
  const doubleQuoted = `"(?:${escaped}.|[^"${escaped}])*"?`;
  const singleQuoted = `'[^']*'?`;
  return new RegExp(`(?:${escaped}.|${doubleQuoted}|${singleQuoted}|\\S)+`, 'gs');
};
const wordWithBackslashes = wordPattern('\\\\');
const wordWithBackticks = wordPattern('`');

/** Splits at white space outside quotes, and keeps quotes and escapes. */
export function splitWords(text: string, escapeCharacter = '\\'): string[] {
  return text.match(escapeCharacter === '`' ? wordWithBackticks : wordWithBackslashes) ?? [];
}

/** Splits at ASCII white space, also in quotes. */
export const splitFields = (text: string): string[] => text.match(/[^\t-\r ]+/g) ?? [];

/** Removes quotes and escapes, without expanding variables. */
export function unquote(word: string, escapeCharacter = '\\'): string {
  let result = '';
  let quote = '';
  for (let at = 0; at < word.length; at++) {
    const character = word.charAt(at);
    if (character === escapeCharacter) result += word.charAt(++at);
    else if (character === quote) quote = '';
    else if (!quote && (character === '"' || character === "'")) quote = character;
    else result += character;
  }
  return result;
}

/** Splits "NAME=value" at the first equals sign. */
export function splitAssignment(text: string): [name: string, value: string | undefined] {
  const at = text.indexOf('=');
  return at < 0 ? [text, undefined] : [text.slice(0, at), text.slice(at + 1)];
}
