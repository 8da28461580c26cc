// Variable expansion and quote removal in the arguments of Dockerfile instructions.

import { RE2JS } from 're2js';

type Variables = ReadonlyMap<string, string>;

/** Repeating `ENV A=$A$A` would otherwise exhaust memory. */
const maxLength = 1 << 20;

/** One of `-`, `+` and `?` after an optional colon, or one of `#`, `%` and `/`, which may be doubled. */
const substitutionOperator = /^(:?[-+?]|##?|%%?|\/\/?)/;

/** Translates a shell pattern into a regular expression, in which `*` becomes `star`. */
function patternToRegex(pattern: string, star = '.*'): string {
  const wildcards: Record<string, string> = { '*': star, '?': '.' };
  return [...pattern].map((character) => wildcards[character] ?? RE2JS.quote(character)).join('');
}

/** Applies a shell pattern: `#` and `%` remove a prefix or suffix, and `/` replaces. Doubled, they are greedy. */
function applyPattern(value: string, operator: string, word: string): string {
  const replace = (regex: string, replacement: string) => RE2JS.compile(regex).matcher(value).replaceFirst(replacement);
  if (operator === '#') return replace(`^${patternToRegex(word, '.*?')}`, '');
  if (operator === '##') return replace(`^${patternToRegex(word)}`, '');
  if (operator === '%') return replace(`^(.*)${patternToRegex(word)}$`, '$1');
  if (operator === '%%') return replace(`^(.*?)${patternToRegex(word)}$`, '$1');

  const [pattern = '', ...replacement] = word.split('/');
  const unlimited = -1;
  const maxParts = operator === '/' ? 2 : unlimited;
  const parts = RE2JS.compile(patternToRegex(pattern)).split(value, maxParts);
  return parts.join(replacement.join('/'));
}

function unterminatedMessage(end: string | undefined): string {
  if (end === '}') return "syntax error: missing '}'";
  const kind = end === '"' ? 'double' : 'single';
  return `unexpected end of statement while looking for matching ${kind}-quote`;
}

/** In a here-document, quotes are ordinary characters. */
export function expand(text: string, variables: Variables, escapeCharacter = '\\', isHeredoc = false): string {
  let at = 0;
  const fail = (message: string) => new Error(`failed to process ${JSON.stringify(text)}: ${message}`);
  const take = (pattern: RegExp) => {
    const found = pattern.exec(text.slice(at))?.[0] ?? '';
    at += found.length;
    return found;
  };

  /** Reads and expands what follows a dollar sign. */
  function readVariable(): string {
    const isBraced = take(/^\{/) !== '';
    const name = take(/^\w+/);
    const value = variables.get(name);
    if (!isBraced) return name ? (value ?? '') : '$';

    const operator = take(substitutionOperator);
    const word = readUntil('}');
    if (!name || (word && !operator)) throw fail('syntax error: bad substitution');
    if (/^[#%/]/.test(operator)) return applyPattern(value ?? '', operator, word);

    // With a colon, an empty variable counts as unset.
    const isSet = operator.startsWith(':') ? Boolean(value) : value !== undefined;
    if (operator.endsWith('+')) return isSet ? word : '';
    if (operator.endsWith('?') && !isSet) throw fail(`${name}: ${word || 'is not allowed to be unset'}`);
    return isSet ? (value ?? '') : word;
  }

  function nextCharacter(): string | undefined {
    return text[at++];
  }

  /** Expands the construct that starts with `character`, inside the quotes or braces that `end` closes. */
  function readPart(character: string, end: string | undefined): string {
    if (end === "'") return character;
    if (character === '$') return readVariable();

    const isQuoted = isHeredoc || end === '"';
    if (character === escapeCharacter) {
      const precedesSpecial = ['$', escapeCharacter, end].includes(text[at] ?? '');
      if (!isQuoted || precedesSpecial) return nextCharacter() ?? '';
    }
    const opensQuote = !isQuoted && (character === '"' || character === "'");
    return opensQuote ? readUntil(character) : character;
  }

  /** Reads and expands up to the character `end`, or by default to the end of the text. */
  function readUntil(end?: string): string {
    let result = '';
    while (true) {
      const character = nextCharacter();
      if (character === end) return result;
      if (character === undefined) throw fail(unterminatedMessage(end));
      result += readPart(character, end);
      if (result.length > maxLength) throw fail('the result is longer than 1 MiB');
    }
  }

  return readUntil();
}
