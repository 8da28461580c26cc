// Go's fmt and strconv.Quote for template values.

import { hexOf } from '../encoding/bytes.ts';
import { bytesOf, isNil, Struct, sortedEntries, stringOf, traversal, typeOf, type Value } from './value.ts';

/** Go pads the exponent to two digits. */
const exponential = (value: number, digits?: number) => value.toExponential(digits).replace(/(?<=e[+-])\d$/, '0$&');

/** Go's %v of a float64. */
export function formatFloat(value: number): string {
  if (value === Infinity) return '+Inf';
  if (value === -Infinity) return '-Inf';
  const magnitude = Math.abs(value);
  const needsExponent = value !== 0 && (magnitude < 1e-4 || magnitude >= 1e6);
  return needsExponent ? exponential(value) : String(value);
}

/** The letter of each backslash escape and, at the same index, the character that it stands for. */
export const escapes = { letters: 'abfnrtv\\"', characters: '\x07\b\f\n\r\t\v\\"' };

/** A quote, a backslash, or an invisible character other than a space. */
const needsEscape = /["\\]|(?! )[\p{C}\p{Z}]/gu;

export function quote(text: string): string {
  const escaped = text.replace(needsEscape, (char) => {
    const point = char.codePointAt(0)!;
    const letter = escapes.letters[escapes.characters.indexOf(char)];
    if (letter) return `\\${letter}`;
    if (bytesOf(char).length === 1) return `\\x${hexOf(bytesOf(char))}`;
    const hex = point.toString(16);
    return point > 0xffff ? `\\U${hex.padStart(8, '0')}` : `\\u${hex.padStart(4, '0')}`;
  });
  return `"${escaped}"`;
}

const bases: Record<string, { radix: number; prefix: string }> = {
  d: { radix: 10, prefix: '' },
  x: { radix: 16, prefix: '0x' },
  o: { radix: 8, prefix: '0' },
  b: { radix: 2, prefix: '0b' },
};

const defaultPrecision = 6;

interface Directive {
  verb: string;
  flags: string;
  precision?: number;
}

/** Undefined if the verb does not apply to the type. */
function formatScalar(value: Value, { verb, flags, precision }: Directive): string | undefined {
  if (typeof value === 'string') {
    const text = precision === undefined ? value : [...value].slice(0, precision).join('');
    if (verb === 'q' || (verb === 'v' && flags.includes('#'))) return quote(text);
    if (verb === 'x') return hexOf(bytesOf(text));
    return 'sv'.includes(verb) ? text : undefined;
  }
  if (typeof value === 'number') {
    if (verb === 'f') return value.toFixed(precision ?? defaultPrecision);
    if (verb === 'e') return exponential(value, precision ?? defaultPrecision);
    if (!'gv'.includes(verb)) return undefined;
    const rounded = precision ? Number(value.toPrecision(precision)) : value;
    return formatFloat(rounded);
  }
  if (typeof value !== 'bigint') return 'tv'.includes(verb) ? String(value) : undefined;
  if (verb === 'c') return String.fromCodePoint(Number(value));
  if (verb === 'q') {
    const quoted = quote(String.fromCodePoint(Number(value)));
    return `'${quoted.slice(1, -1)}'`;
  }

  const base = bases[verb === 'v' ? 'd' : verb];
  if (!base) return undefined;
  const sign = value < 0 ? '-' : '';
  const prefix = flags.includes('#') ? base.prefix : '';
  const magnitude = value < 0 ? -value : value;
  return sign + prefix + magnitude.toString(base.radix).padStart(precision ?? 0, '0');
}

function format(value: Value, directive: Directive, visit = traversal()): string {
  visit(value);
  const { verb } = directive;
  const inner = (item: Value) => (isNil(item) ? '<nil>' : format(item, directive, visit));
  if (verb === 'T') return typeOf(value);
  if ('XEG'.includes(verb)) return format(value, { ...directive, verb: verb.toLowerCase() }).toUpperCase();
  if (isNil(value)) return verb === 'v' ? '<nil>' : `%!${verb}(<nil>)`;
  if (value instanceof Uint8Array) return 'vd'.includes(verb) ? `[${value.join(' ')}]` : inner(stringOf(value));
  if (Array.isArray(value)) return `[${value.map(inner).join(' ')}]`;
  if (value instanceof Struct) {
    return value.text ? inner(value.text) : `{${Array.from(value.fields.values(), inner).join(' ')}}`;
  }
  if (value instanceof Map) {
    const entries = sortedEntries(value).map((entry) => entry.map(inner).join(':'));
    return `map[${entries.join(' ')}]`;
  }
  return formatScalar(value, directive) ?? `%!${verb}(${withType(value)})`;
}

/** The verb %v. */
export const show = (value: Value): string =>
  typeof value === 'string' ? value : format(value, { verb: 'v', flags: '' });

const withType = (value: Value) => (isNil(value) ? '<nil>' : `${typeOf(value)}=${show(value)}`);

export function sprint(...args: Value[]): string {
  const parts = args.map((arg, i) => {
    const needsSpace = i > 0 && typeof arg !== 'string' && typeof args[i - 1] !== 'string';
    return needsSpace ? ` ${show(arg)}` : show(arg);
  });
  return parts.join('');
}

function pad(text: string, columns: number, flags: string, isNumber: boolean): string {
  if (flags.includes('-')) return text.padEnd(columns);
  if (!flags.includes('0')) return text.padStart(columns);
  const padded = text.padStart(columns, '0');
  return isNumber ? padded.replace(/^(?<zeros>0+)(?<sign>[+-])/, '$<sign>$<zeros>') : padded;
}

const maxWidth = 1e6;
/** Captures the flags, width, precision, argument index and verb. */
const directives = /%([-+# 0]*)(\d{1,6}|\*)?(?:\.(\d{0,6}))?(?:\[(\d+)\])?(.?)/gs;

export function sprintf(template: string, ...args: Value[]): string {
  let next = 0;
  let indexed = false;
  const visit = traversal();
  const result = template.replace(directives, (_, flags: string, width, precision, index, verb: string) => {
    if (verb === '%') return '%';
    if (verb === '') return '%!(NOVERB)';

    let columns = Number(width ?? 0);
    if (width === '*') columns = Number(args[next++]);
    if (index) {
      next = Number(index) - 1;
      indexed = true;
    }
    if (next >= args.length) return index ? `%!${verb}(BADINDEX)` : `%!${verb}(MISSING)`;

    const value = args[next++];
    const isNumber = typeof value === 'bigint' || typeof value === 'number';
    let text = format(value, { verb, flags, precision: precision === undefined ? undefined : Number(precision) });
    if (isNumber && value >= 0 && flags.includes('+') && verb !== 'v') text = `+${text}`;
    text = pad(text, Math.min(columns, maxWidth), flags, isNumber);
    visit(text);
    return text;
  });
  if (indexed || next >= args.length) return result;
  const unused = args.slice(next).map(withType);
  return `${result}%!(EXTRA ${unused.join(', ')})`;
}
