// Locates the regular expressions in sed and awk scripts. All other text is left as it is.

import { bracket, type Dialect, type PerlSyntax } from './perl-syntax.ts';

export function rewriteSed(script: string, dialect: Dialect, syntax: PerlSyntax): string {
  let at = 0;
  let result = '';
  /** Consumes the match of the pattern `source`, and appends it to the result after rewriting. */
  function take(source: string, rewrite = (text: string) => text): string {
    const sticky = new RegExp(source, 'ys');
    sticky.lastIndex = at;
    const [text = ''] = sticky.exec(script) ?? [];
    at += text.length;
    result += rewrite(text);
    return text;
  }
  /** Consumes the text up to the delimiter, and the delimiter. A match of `unit` is skipped as a whole. */
  function until(delimiter: string, rewrite?: (text: string) => string, unit = '\\\\.'): void {
    take(`(?:(?!${delimiter.replace(/\W/, '\\$&')})(?:${unit}|.))*`, rewrite);
    take('.');
  }
  const pattern = (delimiter: string) => until(delimiter, (text) => syntax.pattern(text, dialect), `\\\\.|${bracket}`);

  while (at < script.length) {
    const command = take('.');
    if (command === '/') pattern(command);
    else if (command === '\\') pattern(take('.'));
    else if (command === 's') {
      const delimiter = take('.');
      pattern(delimiter);
      until(delimiter, (text) => syntax.references(text));
      take('[gpiImMe\\d]*');
    } else if (command === 'y') {
      const delimiter = take('.');
      until(delimiter);
      until(delimiter);
    } else if ('aic'.includes(command)) until('\n');
    else if ('#erRwW'.includes(command)) take('[^\\n]*');
    else if (':btT'.includes(command)) take('[^;\\n]*');
  }
  return result;
}

const string = String.raw`"(?:\\.|[^"\\])*"`;
/** A slash after an operand is a division. */
const regexStart = String.raw`/(?<=(?:^|[\n(,{};~!&|=?:]|\b(?:print|case|return))[ \t]*/)`;
/** A comment, a string, or a regular expression constant. Captures `gensub(`, the pattern and a string argument. */
const awkToken = new RegExp(
  String.raw`#.*|${string}|(gensub\(\s*)?${regexStart}((?:\\.|${bracket}|[^/\\[\n])*)/?(\s*,\s*${string})?`,
  'g',
);

/** Covers regular expression constants, not strings. */
export const rewriteAwk = (script: string, syntax: PerlSyntax): string =>
  script.replace(awkToken, (all, gensub = '', pattern?: string) => {
    if (pattern === undefined) return all;
    const rest = all.slice(gensub.length + pattern.length + 1);
    const rewritten = syntax.pattern(pattern, 'extended');
    return `${gensub}/${rewritten}${gensub ? syntax.references(rest, /(\\\\)(\\?.)/g) : rest}`;
  });
