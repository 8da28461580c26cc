/** Parses a decimal int64 exactly (strconv.ParseInt). Undefined if the text is malformed or out of range. */
export function parseInt64(text = ''): bigint | undefined {
  const value = /^[+-]?\d+$/.test(text) ? BigInt(text) : undefined;
  return value === BigInt.asIntN(64, value ?? 0n) ? value : undefined;
}
