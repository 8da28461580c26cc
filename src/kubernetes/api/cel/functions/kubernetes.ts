// Quantities, named formats, semantic versions and JSON pointers (apiserver/pkg/cel/library: quantity, format, semver,
// jsonpatch).

import { isDns1035Label, isDns1123Label, isDns1123Subdomain, isQualifiedName, isValidLabelValue } from '../../names.ts';
import {
  addQuantity,
  compareQuantity,
  formatQuantity,
  parseQuantity,
  type Quantity,
  subQuantity,
  tryParseQuantity,
} from '../../quantity.ts';
import type { Declaration } from '../environment.ts';
import { parseTimestamp } from '../time-text.ts';
import { CelError, noneOptional, OpaqueValue, Optional, type Value } from '../values.ts';
import { urlError } from './network.ts';

class QuantityValue extends OpaqueValue {
  readonly typeName = 'kubernetes.Quantity';
  readonly quantity: Quantity;
  constructor(quantity: Quantity) {
    super();
    this.quantity = quantity;
  }
  equals(other: Value): boolean {
    return other instanceof QuantityValue && compareQuantity(this.quantity, other.quantity) === 0;
  }
}

const nanosPerUnit = 1_000_000_000n;
const int64Limit = 1n << 63n;
const isWhole = ({ quantity: { nanos } }: QuantityValue) =>
  nanos % nanosPerUnit === 0n && nanos / nanosPerUnit < int64Limit && nanos / nanosPerUnit >= -int64Limit;
const whole = (units: bigint): Quantity => ({ nanos: units * nanosPerUnit, format: 'DecimalSI' });

function sign({ quantity: { nanos } }: QuantityValue): bigint {
  if (nanos === 0n) return 0n;
  return nanos > 0n ? 1n : -1n;
}

function quantity(text: string): QuantityValue {
  try {
    return new QuantityValue(parseQuantity(text));
  } catch (error) {
    throw new CelError((error as Error).message);
  }
}

class Format extends OpaqueValue {
  readonly typeName = 'kubernetes.NamedFormat';
  readonly name: string;
  readonly check: (text: string) => string[];
  constructor(name: string, check: (text: string) => string[]) {
    super();
    this.name = name;
    this.check = check;
  }
  equals(other: Value): boolean {
    return other instanceof Format && other.name === this.name;
  }
}

/** A generateName's prefix may end with a dash. */
const asPrefix = (check: (text: string) => string[]) => (text: string) =>
  check(text.length > 1 && text.endsWith('-') ? `${text.slice(0, -1)}a` : text);
const checkWith = (good: (text: string) => boolean, message: string) => (text: string) => (good(text) ? [] : [message]);
const isDate = (text: string) => /^\d{4}-\d{2}-\d{2}$/.test(text) && parseTimestamp(`${text}T00:00:00Z`) !== undefined;

const uuidPattern = /^[0-9a-f]{8}-?[0-9a-f]{4}-?[0-9a-f]{4}-?[0-9a-f]{4}-?[0-9a-f]{12}$/i;
const base64Pattern = /^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/;

function checkUri(text: string): string[] {
  const error = urlError(text);
  return error ? [error] : [];
}

const formatChecks = {
  dns1123Label: isDns1123Label,
  dns1123Subdomain: isDns1123Subdomain,
  dns1035Label: isDns1035Label,
  qualifiedName: isQualifiedName,
  dns1123LabelPrefix: asPrefix(isDns1123Label),
  dns1123SubdomainPrefix: asPrefix(isDns1123Subdomain),
  dns1035LabelPrefix: asPrefix(isDns1035Label),
  labelValue: isValidLabelValue,
  uri: checkUri,
  uuid: checkWith((text) => uuidPattern.test(text), 'does not match the UUID format'),
  byte: checkWith((text) => base64Pattern.test(text), 'invalid base64'),
  date: checkWith(isDate, 'invalid date'),
  datetime: checkWith((text) => parseTimestamp(text) !== undefined, 'invalid datetime'),
};

const formats = Object.fromEntries(
  Object.entries(formatChecks).map(([name, check]) => [name, new Format(name, check)]),
);

function validate(format: Format, text: string): Value {
  const errors = format.check(text);
  return errors.length === 0 ? noneOptional : new Optional(errors);
}

class Semver extends OpaqueValue {
  readonly typeName = 'kubernetes.Semver';
  readonly numbers: [bigint, bigint, bigint];
  readonly pre: readonly string[];
  constructor(numbers: [bigint, bigint, bigint], pre: readonly string[]) {
    super();
    this.numbers = numbers;
    this.pre = pre;
  }
  equals(other: Value): boolean {
    return other instanceof Semver && compareSemver(this, other) === 0n;
  }
}

const numericId = '(?:0|[1-9][0-9]*)';
const preReleaseId = `(?:${numericId}|[0-9]*[A-Za-z-][0-9A-Za-z-]*)`;
const buildId = '[0-9A-Za-z-]+';
const dotSeparated = (id: string) => `${id}(?:[.]${id})*`;
const versionCore = `(?<major>${numericId})[.](?<minor>${numericId})[.](?<patch>${numericId})`;
const preRelease = `-(?<pre>${dotSeparated(preReleaseId)})`;
const buildMetadata = `[+]${dotSeparated(buildId)}`;
const versionPattern = new RegExp(`^${versionCore}(?:${preRelease})?(?:${buildMetadata})?$`);
const looseVersionPattern = /^v?(?<core>[^-+]*)(?<suffix>.*)$/;

/** Removes a leading "v" and leading zeros, and adds a missing minor or patch number. */
function normalizeVersion(text: string): string {
  const { core = '', suffix = '' } = looseVersionPattern.exec(text)?.groups ?? {};
  const numbers = core.split('.').map((part) => part.replace(/^0+(?=\d)/, ''));
  while (numbers.length < 3) numbers.push('0');
  return numbers.join('.') + suffix;
}

function readSemver(text: string, normalize = false): Semver | undefined {
  const source = normalize ? normalizeVersion(text) : text;
  const { major, minor, patch, pre } = versionPattern.exec(source)?.groups ?? {};
  if (!major || !minor || !patch) return undefined;
  return new Semver([BigInt(major), BigInt(minor), BigInt(patch)], pre?.split('.') ?? []);
}

function semver(text: string, normalize = false): Semver {
  const found = readSemver(text, normalize);
  if (!found) throw new CelError(`Invalid character(s) found in version ${JSON.stringify(text)}`);
  return found;
}

function compareSemver(a: Semver, b: Semver): bigint {
  for (let i = 0; i < 3; i++) {
    const x = a.numbers[i] as bigint;
    const y = b.numbers[i] as bigint;
    if (x !== y) return x < y ? -1n : 1n;
  }
  // A version without a pre-release is greater than one with it.
  if (a.pre.length === 0 || b.pre.length === 0) return BigInt(Math.sign(b.pre.length - a.pre.length));
  for (let i = 0; i < Math.max(a.pre.length, b.pre.length); i++) {
    const x = a.pre[i];
    const y = b.pre[i];
    if (x === undefined || y === undefined) return x === undefined ? -1n : 1n;
    if (x === y) continue;
    const xIsNumeric = /^\d+$/.test(x);
    const yIsNumeric = /^\d+$/.test(y);
    if (xIsNumeric && yIsNumeric) return BigInt(x) < BigInt(y) ? -1n : 1n;
    if (xIsNumeric) return -1n;
    if (yIsNumeric) return 1n;
    return x < y ? -1n : 1n;
  }
  return 0n;
}

const quantityType = 'kubernetes.Quantity';
const semverType = 'kubernetes.Semver';

export const kubernetesFunctions: Declaration[] = [
  ['quantity', `(string)${quantityType}`, quantity],
  ['isQuantity', '(string)bool', (text: string) => tryParseQuantity(text) !== undefined],
  ['sign', `${quantityType}.()int`, sign],
  ['sign', `(${quantityType})int`, sign],
  [
    'isGreaterThan',
    `${quantityType}.(${quantityType})bool`,
    (a: QuantityValue, b: QuantityValue) => compareQuantity(a.quantity, b.quantity) > 0,
  ],
  [
    'isLessThan',
    `${quantityType}.(${quantityType})bool`,
    (a: QuantityValue, b: QuantityValue) => compareQuantity(a.quantity, b.quantity) < 0,
  ],
  [
    'compareTo',
    `${quantityType}.(${quantityType})int`,
    (a: QuantityValue, b: QuantityValue) => BigInt(Math.sign(compareQuantity(a.quantity, b.quantity))),
  ],
  ['asApproximateFloat', `${quantityType}.()double`, ({ quantity: { nanos } }: QuantityValue) => Number(nanos) / 1e9],
  [
    'asInteger',
    `${quantityType}.()int`,
    (it: QuantityValue) => {
      if (!isWhole(it)) throw new CelError('cannot convert value to integer');
      return it.quantity.nanos / nanosPerUnit;
    },
  ],
  ['isInteger', `${quantityType}.()bool`, isWhole],
  [
    'add',
    `${quantityType}.(${quantityType})${quantityType}`,
    (a: QuantityValue, b: QuantityValue) => new QuantityValue(addQuantity(a.quantity, b.quantity)),
  ],
  [
    'add',
    `${quantityType}.(int)${quantityType}`,
    (a: QuantityValue, b: bigint) => new QuantityValue(addQuantity(a.quantity, whole(b))),
  ],
  [
    'sub',
    `${quantityType}.(${quantityType})${quantityType}`,
    (a: QuantityValue, b: QuantityValue) => new QuantityValue(subQuantity(a.quantity, b.quantity)),
  ],
  [
    'sub',
    `${quantityType}.(int)${quantityType}`,
    (a: QuantityValue, b: bigint) => new QuantityValue(subQuantity(a.quantity, whole(b))),
  ],
  ['string', `(${quantityType})string`, ({ quantity: it }: QuantityValue) => formatQuantity(it)],
  ...Object.entries(formats).map(
    ([name, format]): Declaration => [`format.${name}`, '()kubernetes.NamedFormat', () => format],
  ),
  [
    'format.named',
    '(string)optional(kubernetes.NamedFormat)',
    (name: string) => {
      const found = Object.hasOwn(formats, name) ? formats[name] : undefined;
      return found ? new Optional(found) : noneOptional;
    },
  ],
  ['validate', 'kubernetes.NamedFormat.(string)optional(list(string))', validate],
  ['semver', `(string)${semverType}`, (text: string) => semver(text)],
  ['semver', `(string,bool)${semverType}`, semver],
  ['isSemver', '(string)bool', (text: string) => readSemver(text) !== undefined],
  ['isSemver', '(string,bool)bool', (text: string, normalize: boolean) => readSemver(text, normalize) !== undefined],
  ['major', `${semverType}.()int`, ({ numbers }: Semver) => numbers[0]],
  ['minor', `${semverType}.()int`, ({ numbers }: Semver) => numbers[1]],
  ['patch', `${semverType}.()int`, ({ numbers }: Semver) => numbers[2]],
  ['isGreaterThan', `${semverType}.(${semverType})bool`, (a: Semver, b: Semver) => compareSemver(a, b) > 0n],
  ['isLessThan', `${semverType}.(${semverType})bool`, (a: Semver, b: Semver) => compareSemver(a, b) < 0n],
  ['compareTo', `${semverType}.(${semverType})int`, compareSemver],
  ['jsonpatch.escapeKey', '(string)string', (text: string) => text.replaceAll('~', '~0').replaceAll('/', '~1')],
];
