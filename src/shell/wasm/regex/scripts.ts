// Locates the regular expressions in sed and awk scripts.

import { bracket } from './perl-syntax.ts';

export function patternsInSed(script: string): string[] {
  let at = 0;
  /** Consumes the match of the pattern `source`. */
  function take(source: string): string {
    const sticky = new RegExp(source, 'ys');
    sticky.lastIndex = at;
    const [text = ''] = sticky.exec(script) ?? [];
    at += text.length;
    return text;
  }
  /** Consumes the text up to the delimiter, and the delimiter. A match of `unit` is skipped as a whole. */
  function until(delimiter: string, unit = '\\\\.'): string {
    const text = take(`(?:(?!${delimiter.replace(/\W/, '\\$&')})(?:${unit}|.))*`);
    take('.');
    return text;
  }
  const patterns: string[] = [];
  const takePattern = (delimiter: string) => patterns.push(until(delimiter, `\\\\.|${bracket}`));

  while (at < script.length) {
    const command = take('.');
    if (command === '/') takePattern(command);
    else if (command === '\\') takePattern(take('.'));
    else if (command === 's') {
      const delimiter = take('.');
      takePattern(delimiter);
      until(delimiter);
      take('[gpiImMe\\d]*');
    } else if (command === 'y') {
      const delimiter = take('.');
      until(delimiter);
      until(delimiter);
    } else if ('aic'.includes(command)) until('\n');
    else if ('#erRwW'.includes(command)) take('[^\\n]*');
    else if (':btT'.includes(command)) take('[^;\\n]*');
  }
  return patterns;
}

const string = String.raw`"(?:\\.|[^"\\])*"`;
/** A slash after an operand is a division. */
const regexStart = String.raw`/(?<=(?:^|[\n(,{};~!&|=?:]|\b(?:print|case|return))[ \t]*/)`;
/** A comment, a string, or a regular expression constant. */
const awkToken = new RegExp(String.raw`#.*|${string}|${regexStart}(?<pattern>(?:\\.|${bracket}|[^/\\[\n])*)/?`, 'g');

/** Covers regular expression constants, not strings. */
export const patternsInAwk = (script: string): string[] =>
  [...script.matchAll(awkToken)].flatMap(({ groups }) => groups?.pattern ?? []);
