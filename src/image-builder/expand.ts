// Variable expansion and quote removal in the arguments of Dockerfile instructions.

import { RE2JS } from 're2js';

type Variables = ReadonlyMap<string, string>;

/** Repeating `ENV A=$A$A` would otherwise exhaust memory. */
const maxLength = 1 << 20;

/** Applies a shell pattern: `#` and `%` remove a prefix or suffix, and `/` replaces. Doubled, they are greedy. */
function applyPattern(value: string, operator: string, word: string): string {
  const [pattern = '', ...replacement] = operator[0] === '/' ? word.split('/') : [word];
  const wildcards: Record<string, string> = { '*': operator === '#' ? '.*?' : '.*', '?': '.' };
  const source = [...pattern].map((character) => wildcards[character] ?? RE2JS.quote(character)).join('');
  const matcher = (expression: string) => RE2JS.compile(expression).matcher(value);
  if (operator[0] === '#') return matcher(`^${source}`).replaceFirst('');
  if (operator[0] === '%') return matcher(`^(.*${operator === '%' ? '' : '?'})${source}$`).replaceFirst('$1');
  return RE2JS.compile(source)
    .split(value, operator === '/' ? 2 : -1)
    .join(replacement.join('/'));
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

  function variable(): string {
    const isBraced = take(/^\{/);
    const name = take(/^\w+/);
    const value = variables.get(name);
    if (!isBraced) return name ? (value ?? '') : '$';
    const operator = take(/^(:?[-+?]|##?|%%?|\/\/?)/);
    const word = until('}');
    if (!name || (word && !operator)) throw fail('syntax error: bad substitution');
    if (/^[#%/]/.test(operator)) return applyPattern(value ?? '', operator, word);
    const isSet = operator.startsWith(':') ? Boolean(value) : value !== undefined;
    if (operator.endsWith('+')) return isSet ? word : '';
    if (operator.endsWith('?') && !isSet) throw fail(`${name}: ${word || 'is not allowed to be unset'}`);
    return isSet ? (value ?? '') : word;
  }

  function until(end?: string): string {
    let result = '';
    for (let character = text[at++]; character !== end; character = text[at++]) {
      if (character === undefined)
        throw fail(
          end === '}'
            ? "syntax error: missing '}'"
            : `unexpected end of statement while looking for matching ${end === '"' ? 'double' : 'single'}-quote`,
        );
      const isQuoted = isHeredoc || end === '"';
      if (end === "'") result += character;
      else if (character === '$') result += variable();
      else if (character === escapeCharacter && (!isQuoted || ['$', escapeCharacter, end].includes(text[at] ?? '')))
        result += text[at++] ?? '';
      else result += !isQuoted && /["']/.test(character) ? until(character) : character;
      if (result.length > maxLength) throw fail('the result is longer than 1 MiB');
    }
    return result;
  }

  return until();
}
