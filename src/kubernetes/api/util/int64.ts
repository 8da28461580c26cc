/** Parses a decimal int64 exactly (strconv.ParseInt). Undefined if the text is malformed or out of range. */
export function parseInt64(text = ''): bigint | undefined {
  if (!/^[+-]?\d+$/.test(text)) return undefined;
  const value = BigInt(text);
  const fits = value === BigInt.asIntN(64, value);
  return fits ? value : undefined;
}

/** Whether a parsed JSON number can have been an int64, whose extremes round to ±2^63. */
export const isInt64 = (value: number): boolean => Number.isInteger(value) && Math.abs(value) <= 2 ** 63;

/** The largest double in int64's range. Go clients cannot decode the decimal form of ±2^63. */
const largest = 2 ** 63 - 1024;

export const clampToInt64 = (value: number): number => Math.max(-largest, Math.min(value, largest));
