// resource.Quantity: amounts such as "500m", "1.5Gi", "2e3" (k8s.io/apimachinery/pkg/api/resource).
//
// A quantity is a whole number of billionths and the notation it is printed in. Parsing rounds away from zero to a
// billionth and caps at 2^63-1. The canonical text has no fraction and the largest suffix that keeps it whole: "0.5" ->
// "500m", "1024Mi" -> "1Gi", "1.5Gi" -> "1536Mi".

import { attempt } from '../../base/lib/errors.ts';
import { memoize } from '../../base/lib/memoize.ts';

export type QuantityFormat = 'DecimalSI' | 'BinarySI' | 'DecimalExponent';

export interface Quantity {
  /** Billionths. */
  readonly nanos: bigint;
  readonly format: QuantityFormat;
}

export class QuantityError extends Error {}

const formatError = "quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'";
const suffixError = "unable to parse quantity's suffix";

const decimalSuffixes = ['n', 'u', 'm', '', 'k', 'M', 'G', 'T', 'P', 'E'];
const binarySuffixes = ['', 'Ki', 'Mi', 'Gi', 'Ti', 'Pi', 'Ei'];
/** The decimal places of a billionth. */
const nanoDigits = 9;
/** Powers of ten, counted in billionths, that are far above the cap and far below one billionth. */
const overflowMagnitude = 60;
const underflowMagnitude = -40;
const nanosPerUnit = 1_000_000_000n;
const maxNanos = ((1n << 63n) - 1n) * nanosPerUnit;
const nanosPerMilli = 1_000_000n;
const quantityPattern =
  /^(?<sign>[+-]?)(?<whole>[0-9]*)(?:\.(?<fraction>[0-9]*))?(?<suffix>[eEinumkKMGTP]*[-+]?[0-9]*)$/;
const exponentSuffix = /^[eE][-+]?[0-9]+$/;
/** The suffixes of canonical quantities that can be finer than a thousandth. */
const fineSuffix = /([un]|e-\d+)$/;

/** The power of ten of an index into `decimalSuffixes`. */
const exponentAt = (index: number) => index * 3 - nanoDigits;

/** A suffix scales the number by `multiplier` * 10^`exponent`. */
interface Scale {
  format: QuantityFormat;
  multiplier: bigint;
  exponent: number;
}

function parseSuffix(suffix: string): Scale {
  const decimalIndex = decimalSuffixes.indexOf(suffix);
  if (decimalIndex >= 0) return { format: 'DecimalSI', multiplier: 1n, exponent: exponentAt(decimalIndex) };
  const binaryIndex = binarySuffixes.indexOf(suffix);
  if (binaryIndex >= 0) return { format: 'BinarySI', multiplier: 1024n ** BigInt(binaryIndex), exponent: 0 };
  const exponent = Number(suffix.slice(1));
  if (!exponentSuffix.test(suffix) || Math.abs(exponent) > 2 ** 31) throw new QuantityError(suffixError);
  return { format: 'DecimalExponent', multiplier: 1n, exponent };
}

function toNanos(whole: string, fraction: string, { multiplier, exponent }: Scale): bigint {
  const digits = (whole + fraction).replace(/^0+/, '');
  if (digits === '') return 0n;
  const power = exponent - fraction.length + nanoDigits;
  // Values far beyond the cap or below a billionth return early, to keep the arithmetic small.
  const magnitude = digits.length + power;
  if (magnitude > overflowMagnitude) return maxNanos;
  if (magnitude < underflowMagnitude) return 1n;
  const amount = BigInt(digits) * multiplier;
  if (power >= 0) return amount * 10n ** BigInt(power);
  return divideAwayFromZero(amount, 10n ** BigInt(-power));
}

/** Throws a QuantityError with upstream's text. */
export const parseQuantity = memoize((text): Quantity => {
  const parts = quantityPattern.exec(text)?.groups;
  if (!parts) throw new QuantityError(formatError);
  const { sign, whole = '', fraction = '', suffix = '' } = parts;
  if (whole === '' && fraction === '') throw new QuantityError(formatError);

  const scale = parseSuffix(suffix);
  let nanos = toNanos(whole, fraction, scale);
  if (nanos > maxNanos) nanos = maxNanos;
  let { format } = scale;
  if (format === 'BinarySI' && nanos < nanosPerUnit && nanos > 0n) format = 'DecimalSI';
  return { nanos: sign === '-' ? -nanos : nanos, format };
});

/** The canonical text. */
export function formatQuantity(quantity: Quantity): string {
  const { nanos } = quantity;
  if (nanos === 0n) return '0';
  const absolute = nanos < 0n ? -nanos : nanos;
  const sign = nanos < 0n ? '-' : '';
  if (quantity.format === 'BinarySI' && absolute >= 1024n * nanosPerUnit && absolute % nanosPerUnit === 0n) {
    let amount = absolute / nanosPerUnit;
    let step = 0;
    while (step < binarySuffixes.length - 1 && amount % 1024n === 0n) {
      amount /= 1024n;
      step++;
    }
    return `${sign}${amount}${binarySuffixes[step]}`;
  }
  let amount = absolute;
  let step = 0;
  while (step < decimalSuffixes.length - 1 && amount % 1000n === 0n) {
    amount /= 1000n;
    step++;
  }
  const exponent = exponentAt(step);
  if (quantity.format === 'DecimalExponent' && exponent !== 0) return `${sign}${amount}e${exponent}`;
  return `${sign}${amount}${decimalSuffixes[step]}`;
}

/** The canonical text of a value in a manifest. Throws a QuantityError. */
export const canonicalQuantity = (value: string | number): string => formatQuantity(parseQuantity(String(value)));

/** A canonical quantity rounded up to thousandths, as amounts of resources are (SetDefaults_ResourceList). */
export function inThousandths(text: string): string {
  if (!fineSuffix.test(text)) return text;
  const { nanos, format } = parseQuantity(text);
  return formatQuantity({ nanos: divideAwayFromZero(nanos, nanosPerMilli) * nanosPerMilli, format });
}

/** Undefined instead of an error. */
export function tryParseQuantity(value: string | number): Quantity | undefined {
  return attempt(() => parseQuantity(String(value)));
}

const toQuantity = (q: Quantity | string | number): Quantity => (typeof q === 'object' ? q : parseQuantity(String(q)));

/** Negative, zero or positive, as a is less than, equal to or more than b. */
export function compareQuantity(a: Quantity | string | number, b: Quantity | string | number): number {
  const difference = toQuantity(a).nanos - toQuantity(b).nanos;
  if (difference === 0n) return 0;
  return difference < 0n ? -1 : 1;
}

/** a + b, in a's notation (b's when a is zero). */
export function addQuantity(a: Quantity | string | number, b: Quantity | string | number): Quantity {
  const x = toQuantity(a);
  const y = toQuantity(b);
  return { nanos: x.nanos + y.nanos, format: x.nanos === 0n ? y.format : x.format };
}

/** a - b, in a's notation (b's when a is zero). */
export function subQuantity(a: Quantity | string | number, b: Quantity | string | number): Quantity {
  const y = toQuantity(b);
  return addQuantity(a, { nanos: -y.nanos, format: y.format });
}

function divideAwayFromZero(dividend: bigint, divisor: bigint): bigint {
  if (dividend < 0n) return -divideAwayFromZero(-dividend, divisor);
  return (dividend + divisor - 1n) / divisor;
}

/** Whole units, rounded away from zero (Quantity.Value): bytes of memory, cores of CPU. */
export const quantityValue = (q: Quantity | string | number): number =>
  Number(divideAwayFromZero(toQuantity(q).nanos, nanosPerUnit));
/** Thousandths, rounded away from zero (Quantity.MilliValue): millicores. */
export const quantityMilliValue = (q: Quantity | string | number): number =>
  Number(divideAwayFromZero(toQuantity(q).nanos, nanosPerMilli));

/** A quantity of whole units. */
export const quantityOf = (units: number, format: QuantityFormat = 'DecimalSI'): Quantity => ({
  nanos: BigInt(Math.round(units)) * nanosPerUnit,
  format,
});
/** A quantity of thousandths. */
export const milliQuantityOf = (milli: number, format: QuantityFormat = 'DecimalSI'): Quantity => ({
  nanos: BigInt(Math.round(milli)) * nanosPerMilli,
  format,
});
