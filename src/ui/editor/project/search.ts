// Searches the text of all files, line by line.

import { plainLines } from '../../../base/lib/encoding/text.ts';
import { compileGlob } from '../../../base/lib/glob.ts';
import type { EditorFiles } from '../../state/files/files.svelte.ts';
import { pageNow, pause } from '../../state/page-time.ts';

const maxMatches = 1000;
/** How long to search, in ms, before letting the page handle input. */
const timeSlice = 10;
/** How many characters are shown around a match. A longer prefix is shortened. */
const excerpt = { maxBefore: 18, shortenedBefore: 16, after: 100 };
const regExpSyntax = /[\\^$.*+?()[\]{}|]/g;
/** A glob's leading "!", "./" or "/", and its trailing slash. */
const globAffixes = /^!?(\.?\/)?|\/$/g;

export interface Query {
  text: string;
  matchCase?: boolean;
  wholeWord?: boolean;
  regex?: boolean;
  /** Comma-separated globs, which match at any depth. "!" excludes. */
  include?: string;
}

export interface Match {
  line: number;
  column: number;
  before: string;
  text: string;
  after: string;
}

export interface SearchResult {
  files: { name: string; matches: Match[] }[];
  count: number;
  isTruncated: boolean;
  /** The number of files that are too large to search. */
  skipped: number;
}

interface Range {
  start: number;
  end: number;
}

async function compile({ text, matchCase, regex }: Query): Promise<(line: string) => Iterable<Range>> {
  if (!regex) {
    const literal = new RegExp(text.replace(regExpSyntax, '\\$&'), matchCase ? 'g' : 'gi');
    return function* (line) {
      for (const { index } of line.matchAll(literal)) yield { start: index, end: index + text.length };
    };
  }
  // RE2 does not backtrack, so that a half-typed pattern cannot freeze the page.
  const { RE2JS } = await import('re2js');
  const pattern = RE2JS.compile(text, matchCase ? 0 : RE2JS.CASE_INSENSITIVE);
  return function* (line) {
    const matcher = pattern.matcher(line);
    while (matcher.find()) yield { start: matcher.start(), end: matcher.end() };
  };
}

function nameFilter(include: string): (name: string) => boolean {
  const globs = include
    .split(',')
    .map((glob) => glob.trim())
    .filter(Boolean);
  const includesContents = true;
  const matchers = (excludes: boolean) =>
    globs
      .filter((glob) => glob.startsWith('!') === excludes)
      .map((glob) => glob.replace(globAffixes, ''))
      .map((glob) => compileGlob(`**/${glob}`, 'docker', includesContents));
  const wanted = matchers(false);
  const unwanted = matchers(true);
  return (name) => (wanted.length === 0 || wanted.some((test) => test(name))) && !unwanted.some((test) => test(name));
}

function isWholeWord(line: string, start: number, end: number): boolean {
  const neighbours = line.charAt(start - 1) + line.charAt(end);
  return !/[\p{L}\p{N}_]/u.test(neighbours);
}

/** Rejects if a pattern is invalid or `signal` aborts. */
export async function search(files: EditorFiles, query: Query, signal?: AbortSignal): Promise<SearchResult> {
  const find = await compile(query);
  const result: SearchResult = { files: [], count: 0, isTruncated: false, skipped: 0 };
  let deadline = pageNow() + timeSlice;
  for (const name of files.names.filter(nameFilter(query.include ?? '')).sort()) {
    const file = files.get(name);
    if (file?.kind === 'large') result.skipped++;
    if (file?.kind !== 'text') continue;
    const matches: Match[] = [];
    for (const [at, line] of plainLines(file.text).split('\n').entries()) {
      if (pageNow() > deadline) {
        await pause(0);
        signal?.throwIfAborted();
        deadline = pageNow() + timeSlice;
      }
      for (const { start, end } of find(line)) {
        if (start === end) continue;
        if (query.wholeWord && !isWholeWord(line, start, end)) continue;
        if (result.count === maxMatches) return { ...result, isTruncated: true };
        if (matches.length === 0) result.files.push({ name, matches });
        result.count++;
        const prefix = line.slice(0, start).trimStart();
        const before = prefix.length > excerpt.maxBefore ? `…${prefix.slice(-excerpt.shortenedBefore)}` : prefix;
        matches.push({
          line: at + 1,
          column: start + 1,
          before,
          text: line.slice(start, end),
          after: line.slice(end, end + excerpt.after),
        });
      }
    }
  }
  return result;
}
