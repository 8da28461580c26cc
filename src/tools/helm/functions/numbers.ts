// Sprig's functions for numbers and versions. A value that cannot be converted to a number counts as zero.

import { show } from '../../../base/lib/go-template/format.ts';
import { type Functions, fn } from '../../../base/lib/go-template/function.ts';
import { parseInteger } from '../../../base/lib/go-template/lex.ts';
import { checkSize, Struct, type Value, withMethods } from '../../../base/lib/go-template/value.ts';
import { compareVersions, parseVersion, satisfies, type Version } from '../semver.ts';

const toFloat = (value: Value): number => (typeof value === 'object' ? 0 : Number(value) || 0);

export function toInteger(value: Value): bigint {
  if (typeof value === 'string') return parseInteger(value.replace(/\.0+$/, '')) ?? 0n;
  return typeof value === 'bigint' ? value : BigInt(Math.trunc(toFloat(value)));
}

const integers = (combine: (a: bigint, b: bigint) => bigint) =>
  fn('any ...any', (...args) => BigInt.asIntN(64, args.map(toInteger).reduce(combine)));

const significantDigits = 15;

/** Sprig computes in decimal, so that 0.1 + 0.2 is 0.3. */
const roundDecimal = (value: number) =>
  Number.isSafeInteger(value) ? value : Number(value.toPrecision(significantDigits));

const decimals = (combine: (a: number, b: number) => number) =>
  fn('any ...any', (...args) => roundDecimal(args.map(toFloat).reduce(combine)));

function divisor<T>(value: T, messageIfZero = 'runtime error: integer divide by zero'): T {
  if (!value) throw new Error(messageIfZero);
  return value;
}

function untilStep(start: number, stop: number, step: number): bigint[] {
  const length = step === 0 ? 0 : Math.ceil((stop - start) / step);
  checkSize(length);
  return Array.from({ length }, (_, i) => BigInt(start + i * step));
}

function requireVersion(text: string): Version {
  const version = parseVersion(text);
  if (!version) throw new Error('invalid semantic version');
  return version;
}

function semver(Original: string): Struct {
  const version = requireVersion(Original);
  const { numbers, prerelease: Prerelease, metadata: Metadata } = version;
  const [Major, Minor, Patch] = numbers.map(BigInt);
  let text = numbers.join('.');
  if (Prerelease) text += `-${Prerelease}`;
  if (Metadata) text += `+${Metadata}`;
  const compare = (other: Value) => Math.sign(compareVersions(version, requireVersion(show(other))));
  return withMethods(
    new Struct('*semver.Version', { Major, Minor, Patch, Prerelease, Metadata, Original, String: text }, text),
    {
      Compare: fn('any', (other) => BigInt(compare(other))),
      LessThan: fn('any', (other) => compare(other) < 0),
      GreaterThan: fn('any', (other) => compare(other) > 0),
      Equal: fn('any', (other) => compare(other) === 0),
    },
  );
}

export const numberFunctions: Functions = {
  int: fn('any', toInteger),
  float64: fn('any', toFloat),
  atoi: fn('string', (text) => (/^[+-]?\d{1,19}$/.test(text) ? BigInt(text) : 0n)),
  toDecimal: fn('any', (octal) => parseInteger(`0o${show(octal)}`) ?? 0n),
  add: integers((a, b) => a + b),
  add1: fn('any', (value) => toInteger(value) + 1n),
  sub: integers((a, b) => a - b),
  mul: integers((a, b) => a * b),
  div: integers((a, b) => a / divisor(b)),
  mod: integers((a, b) => a % divisor(b)),
  max: integers((a, b) => (a - b > 0n ? a : b)),
  min: integers((a, b) => (a - b < 0n ? a : b)),
  addf: decimals((a, b) => a + b),
  add1f: fn('any', (value) => roundDecimal(toFloat(value) + 1)),
  subf: decimals((a, b) => a - b),
  mulf: decimals((a, b) => a * b),
  divf: decimals((a, b) => a / divisor(b, 'decimal division by 0')),
  maxf: decimals((a, b) => Math.max(a, b)),
  minf: decimals((a, b) => Math.min(a, b)),
  floor: fn('any', (value) => Math.floor(toFloat(value))),
  ceil: fn('any', (value) => Math.ceil(toFloat(value))),
  round: fn('any int ...any', (value, places, threshold) => {
    const scaled = toFloat(value) * 10 ** places;
    const roundsUp = scaled % 1 >= toFloat(threshold ?? 0.5);
    const rounded = roundsUp ? Math.ceil(scaled) : Math.floor(scaled);
    return rounded / 10 ** places;
  }),
  until: fn('int', (count) => untilStep(0, count, Math.sign(count))),
  untilStep: fn('int int int', untilStep),
  seq: fn('int ...int', (...args) => {
    const start = args.length > 1 ? args[0] : 1;
    const end = args.at(-1)!;
    const direction = end < start ? -1 : 1;
    const step = args.length > 2 ? args[1]! : direction;
    return untilStep(start, end + direction, step).join(' ');
  }),
  semver: fn('string', semver),
  semverCompare: fn('string string', (constraint, version) => {
    requireVersion(version);
    return satisfies(version, constraint);
  }),
};
