// string.format, as in version 2 of cel-go's ext.Strings.

import { hexOf } from '../../../../base/lib/encoding/bytes.ts';
import { quote } from '../../status.ts';
import { formatDuration, formatTimestamp } from '../time-text.ts';
import { CelError, Duration, MapValue, Timestamp, TypeValue, typeName, Uint, type Value } from '../values.ts';
import { formatDouble } from './standard.ts';

/** By verb: the names of the types that it accepts, and the error for any other. */
const clauses: Record<string, { accepted: RegExp; error: string }> = {
  s: {
    accepted: /^(string|bool|bytes|u?int|double|map|list|(null_)?type|google\..*)$/,
    error:
      'string clause can only be used on strings, bools, bytes, ints, doubles, maps, lists, types, durations, and timestamps',
  },
  d: { accepted: /^u?int$/, error: 'decimal clause can only be used on integers' },
  f: { accepted: /^double$/, error: 'fixed-point clause can only be used on doubles' },
  e: { accepted: /^double$/, error: 'scientific clause can only be used on doubles' },
  b: { accepted: /^(u?int|bool)$/, error: 'only integers and bools can be formatted as binary' },
  o: { accepted: /^u?int$/, error: 'octal clause can only be used on integers' },
  x: { accepted: /^(u?int|string|bytes)$/, error: 'only integers, byte buffers, and strings can be formatted as hex' },
};

/** Captures the precision, if any, and the verb. */
const clausePattern = /%(?:\.(\d+))?(.?)/gs;
const oneDigitExponent = /e(?<sign>[+-])(?<digit>\d)$/;
const defaultPrecision = 6;

/** An argument of the wrong type for its clause. */
export class FormatArgumentError extends CelError {}

/**
 * Replaces each clause by what `render` returns, after checking it against the type names of the arguments. Throws a
 * CelError.
 */
export function replaceClauses(
  text: string,
  types: readonly string[],
  render: (index: number, verb: string, precision: number) => string,
): string {
  let index = 0;
  return text.replace(clausePattern, (clause, precision: string | undefined, verb: string) => {
    if (clause === '%%') return '%';
    if (verb === '') throw new CelError('unexpected end of string');
    const type = types[index];
    if (type === undefined) throw new CelError(`index ${index} out of range`);
    const { accepted, error } = clauses[verb === 'X' ? 'x' : verb] ?? {};
    if (!accepted) throw new CelError(`could not parse formatting clause: unrecognized formatting clause "${verb}"`);
    if (type !== 'dyn' && !accepted.test(type)) {
      throw new FormatArgumentError(`error during formatting: ${error}, was given ${type}`);
    }
    const rendered = render(index, verb, Number(precision ?? defaultPrecision));
    index++;
    return rendered;
  });
}

function asString(value: Value): string {
  if (typeof value === 'number') return formatDouble(value);
  if (typeof value !== 'object' || value === null) return String(value);
  if (value instanceof Uint) return String(value.value);
  if (value instanceof Uint8Array) return new TextDecoder().decode(value);
  if (value instanceof Timestamp) return formatTimestamp(value);
  if (value instanceof Duration) return formatDuration(value);
  if (value instanceof TypeValue) return value.name;
  if (Array.isArray(value)) return `[${value.map(asLiteral).join(', ')}]`;
  if (!(value instanceof MapValue)) {
    throw new CelError(`error during formatting: no formatting function for ${typeName(value)}`);
  }
  const unsupported = value
    .keys()
    .map(typeName)
    .find((type) => !['string', 'bool', 'int', 'uint'].includes(type));
  if (unsupported) {
    throw new CelError(`error during formatting: no formatting function for map key of type ${unsupported}`);
  }
  const entries = value.keys().map((key) => `${asLiteral(key)}:${asLiteral(value.get(key) ?? null)}`);
  return `{${entries.sort().join(', ')}}`;
}

/** Elements of lists and maps are printed as CEL source. */
function asLiteral(value: Value): string {
  const text = asString(value);
  if (typeof value === 'number') return Number.isFinite(value) ? value.toFixed(defaultPrecision) : quote(text);
  if (value instanceof Uint8Array) return `b${quote(text)}`;
  if (value instanceof Timestamp) return `timestamp("${text}")`;
  if (value instanceof Duration) return `duration("${text}")`;
  return typeof value === 'string' ? quote(text) : text;
}

function inRadix(value: Value, radix: number): string {
  const bytes = typeof value === 'string' ? new TextEncoder().encode(value) : value;
  if (bytes instanceof Uint8Array) return hexOf(bytes);
  return BigInt(value instanceof Uint ? value.value : (value as bigint | boolean)).toString(radix);
}

export const format = (text: string, values: Value[]): string =>
  replaceClauses(text, values.map(typeName), (index, verb, digits) => {
    const value = values[index] as Value;
    if (verb === 's' || verb === 'd') return asString(value);
    if (verb === 'f') {
      return Number(value).toLocaleString('en-US', {
        minimumFractionDigits: digits,
        maximumFractionDigits: digits,
        roundingMode: 'halfEven',
      });
    }
    if (verb === 'e') return Number(value).toExponential(digits).replace(oneDigitExponent, 'e$<sign>0$<digit>');
    if (verb === 'b') return inRadix(value, 2);
    if (verb === 'o') return inRadix(value, 8);
    const hex = inRadix(value, 16);
    return verb === 'X' ? hex.toUpperCase() : hex;
  });
