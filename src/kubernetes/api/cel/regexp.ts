// Go's regular expressions (RE2). Matching takes linear time, so a pattern in a schema or policy cannot stall the
// server. Compiled patterns are cached.

import { RE2JS } from 're2js';

const maxCacheSize = 1000;
const cache = new Map<string, RE2JS>();

class RegexpError extends Error {}

/** Throws a RegexpError with Go's text ("error parsing regexp: ..."). */
export function compileRegexp(pattern: string): RE2JS {
  const found = cache.get(pattern);
  if (found) return found;
  let compiled: RE2JS;
  try {
    compiled = RE2JS.compile(pattern);
  } catch (error) {
    // Go prints the invalid fragment even if it is empty.
    const { message } = error as Error;
    throw new RegexpError(message.endsWith('`') ? message : `${message}: \`\``);
  }
  if (cache.size > maxCacheSize) cache.clear();
  cache.set(pattern, compiled);
  return compiled;
}

/** Go's error message for an invalid pattern. */
export function regexpProblem(pattern: string): string | undefined {
  try {
    compileRegexp(pattern);
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

/** Whether the pattern is found anywhere in the text. */
export const matches = (pattern: string, text: string): boolean => compileRegexp(pattern).test(text);

/** Up to `limit` matches, from left to right. An empty match directly after another is skipped. */
export function findMatches(pattern: string, text: string, limit = Number.POSITIVE_INFINITY): string[] {
  const matcher = compileRegexp(pattern).matcher(text);
  const out: string[] = [];
  let previousEnd: number | undefined;
  while (out.length < limit && matcher.find()) {
    const match = matcher.group() ?? '';
    if (match !== '' || matcher.start() !== previousEnd) out.push(match);
    previousEnd = matcher.end();
  }
  return out;
}
