// Users' regular expressions in routes. RE2 takes time proportional to program size times text length, and a proxy
// shares its thread with the other pods of its node, so both the size and the work per request are limited.

import { RE2JS } from 're2js';
import { messageOf } from '../../base/lib/errors.ts';
import type { HttpRequest } from '../../base/lib/http/message.ts';
import { getOrInsert } from '../../base/lib/maps.ts';
import type { Result } from '../../base/lib/result.ts';
import { LocalReply } from './local-reply.ts';

const maxProgramSize = 2048;
const maxEstimatedSize = 50_000;
const maxStepsPerRequest = 1_000_000;
const maxPathLength = 60 * 1024;
/** RE2 rejects nested repetitions beyond this. */
const maxRepetitionFactor = 1000;
/** "{min}" or "{min,max}". It captures the end of a group or quotation before it, if any, and both counts. */
const countedRepetition = /(\)|\\E)?\{(\d+),?(\d*)\}/g;
const groupReference = /\\(\d)/;

/** An overestimate of the expansion of counted repetitions. Compiling a huge program only to measure it is slow. */
function estimateSize(pattern: string): number {
  let size = pattern.length;
  let factor = 1;
  for (const [, group, min, max] of pattern.matchAll(countedRepetition)) {
    if (group) factor *= Number(max || min) || 1;
    else size += Number(max || min);
  }
  return size * Math.min(factor, maxRepetitionFactor);
}

function compile(pattern: string): Result<RE2JS> {
  if (pattern.length > 2 * maxProgramSize || estimateSize(pattern) > maxEstimatedSize)
    return { ok: false, error: 'regex is too large: shorten it or lower its repetition counts' };
  try {
    const regex = RE2JS.compile(pattern);
    const size = regex.programSize();
    if (size > maxProgramSize) {
      return { ok: false, error: `RE2 program size of ${size} > max program size of ${maxProgramSize}` };
    }
    return { ok: true, value: regex };
  } catch (error) {
    return { ok: false, error: messageOf(error) };
  }
}

/** Why proxies cannot use a pattern, which then matches nothing. Controllers report it on the object. */
export function regexError(pattern: string): string | undefined {
  const result = compile(pattern);
  return result.ok ? undefined : result.error;
}

/** Entries are released with the configuration that they belong to. */
const compiled = new WeakMap<object, Result<RE2JS>>();
const stepsTaken = new WeakMap<HttpRequest, number>();

function regexOf(owner: object, pattern: string): RE2JS | undefined {
  const result = getOrInsert(compiled, owner, () => compile(pattern));
  return result.ok ? result.value : undefined;
}

/** Throws instead of reporting a mismatch, which would let a long header skip a route. */
function charge(request: HttpRequest, regex: RE2JS, length: number): void {
  const steps = (stepsTaken.get(request) ?? 0) + regex.programSize() * length;
  stepsTaken.set(request, steps);
  if (steps > maxStepsPerRequest)
    throw new LocalReply(431, "the request is too long for the routes' regular expressions", 'regex_limit_exceeded');
}

export function matchesRegex(match: { value: string }, text: string, request: HttpRequest): boolean {
  const regex = regexOf(match, match.value);
  if (!regex) return false;
  charge(request, regex, text.length);
  return regex.matches(text);
}

/** Like RE2's GlobalReplace, which skips an empty match directly after another match. */
export function replaceRegex(rewrite: { pattern: string; value: string }, path: string, request: HttpRequest): string {
  const regex = regexOf(rewrite, rewrite.pattern);
  if (!regex) return path;
  const matcher = regex.matcher(path);
  const group = (index: number) => (index <= matcher.groupCount() && matcher.group(index)) || '';
  let result = '';
  let end: number | undefined;
  for (;;) {
    charge(request, regex, path.length - (end ?? 0));
    if (!matcher.find()) return result + path.slice(end);
    if (matcher.end() === end) continue;
    result += path.slice(end, matcher.start());
    for (const [index, part] of rewrite.value.split(groupReference).entries()) {
      // The parts alternate between literal text and group numbers.
      const isGroupNumber = index % 2 === 1;
      result += isGroupNumber ? group(Number(part)) : part;
      if (result.length > maxPathLength) throw new LocalReply(414, 'the rewritten path is too long', 'path_too_long');
    }
    end = matcher.end();
  }
}
