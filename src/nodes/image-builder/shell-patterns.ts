// Applies the patterns of ${NAME#pattern}, ${NAME%pattern} and ${NAME/pattern/replacement}.

import { RE2JS } from 're2js';

const patternToken = /\\.?|./gsu;
const escapeSequence = /\\.?/gsu;
const escapable = /^\\[*?\\/}]$/;
/** Go's ReplaceAllString expands these in the replacement, and BuildKit does not prevent that. */
const groupReference = /\$(?:\$|\w+|\{\w+\})/g;

/** The first escape that a shell accepts and BuildKit does not. */
export const invalidEscape = (pattern: string): string | undefined =>
  pattern.match(escapeSequence)?.find((sequence) => !escapable.test(sequence));

/** Translates a shell pattern into a regular expression, in which `*` becomes `star`. */
function toRegex(pattern: string, star = '.*'): string {
  return pattern.replace(patternToken, (token) => {
    if (token === '*') return star;
    if (token === '?') return '.';
    return RE2JS.quote(token.startsWith('\\') ? token.slice(1) : token);
  });
}

/** `#` and `%` remove the shortest prefix or suffix, and `##` and `%%` the longest. */
export function removeAffix(value: string, operator: string, pattern: string): string {
  const replace = (regex: string, replacement: string) => RE2JS.compile(regex).matcher(value).replaceFirst(replacement);
  if (operator === '#') return replace(`^${toRegex(pattern, '.*?')}`, '');
  if (operator === '##') return replace(`^${toRegex(pattern)}`, '');
  if (operator === '%') return replace(`^(.*)${toRegex(pattern)}$`, '$1');
  return replace(`^(.*?)${toRegex(pattern)}$`, '$1');
}

function expandGroups(replacement: string, match: string): string {
  return replacement.replace(groupReference, (reference) => {
    if (reference === '$$') return '$';
    return reference.replace(/[${}]/g, '') === '0' ? match : '';
  });
}

/** The pieces of `value` after replacing the first match, or all of them. */
export function* replaceMatches(value: string, pattern: string, replacement: string, all: boolean): Generator<string> {
  const matcher = RE2JS.compile(toRegex(pattern)).matcher(value);
  let end: number | undefined;
  while ((all || end === undefined) && matcher.find()) {
    // As in Go, an empty match directly after another match does not count.
    if (matcher.end() === end) continue;
    yield value.slice(end, matcher.start());
    yield all ? expandGroups(replacement, matcher.group() ?? '') : replacement;
    end = matcher.end();
  }
  yield value.slice(end);
}
