// The URLs of a command line: telling them from the values of unknown options, and expanding curl's globs.

import type { FlagSpec } from '../../../base/command/flags.ts';
import { scan } from '../../../base/command/scan.ts';
import { CurlError } from './errors.ts';

const malformedUrl = 3;

/**
 * Says why the URLs are ambiguous, if they are. The value of an unknown option looks like a further URL, which would
 * get the request's credentials and data.
 */
export function ambiguousUrl(args: string[], specs: FlagSpec[], takesNoValue?: RegExp): string | undefined {
  const tokens = [...scan(args, specs, { style: 'getopt' })];
  const urls = tokens.filter((each) => each.type === 'operand' || (each.type === 'flag' && each.spec.name === 'url'));
  if (urls.length < 2) return undefined;
  for (const [index, token] of tokens.entries()) {
    const next = tokens[index + 1];
    if (token.type !== 'error' || next?.type !== 'operand') continue;
    const { flag } = token.error;
    if (takesNoValue?.test(flag) || args[token.at]?.includes('=')) continue;
    return `option ${flag} is not supported, so "${next.value}" could be its value or a URL: remove the option`;
  }
  return undefined;
}

const list = /\{(?<items>[^{}]*,[^{}]*)\}/.source;
const range = /\[(?<range>\d{1,15}-\d{1,15}|[a-z]-[a-z]|[A-Z]-[A-Z])(?::(?<step>[1-9]\d*))?\]/.source;
const glob = new RegExp(`${list}|${range}`);

function* valuesOf({ items, range = '', step = '1' }: Record<string, string | undefined>): Generator<string> {
  if (items !== undefined) return yield* items.split(',');
  const [first = '', last = ''] = range.split('-');
  const isNumeric = /\d/.test(first);
  const ordinal = (text: string) => (isNumeric ? Number(text) : text.charCodeAt(0));
  if (ordinal(first) > ordinal(last)) throw new CurlError(malformedUrl, `bad range in URL: [${range}]`);
  for (let at = ordinal(first); at <= ordinal(last); at += Number(step)) {
    yield isNumeric ? String(at).padStart(first.length, '0') : String.fromCharCode(at);
  }
}

/** Expands {a,b}, [1-9] and [a-z]. `values` are what the globs stand for. Other braces and brackets stay as they are. */
export function* expandGlobs(pattern: string): Generator<{ url: string; values: string[] }> {
  const match = glob.exec(pattern);
  if (!match?.groups) return yield { url: pattern, values: [] };
  const before = pattern.slice(0, match.index);
  const after = pattern.slice(match.index + match[0].length);
  for (const value of valuesOf(match.groups)) {
    for (const { url, values } of expandGlobs(after)) yield { url: before + value + url, values: [value, ...values] };
  }
}
