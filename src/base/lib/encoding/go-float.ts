// Numbers as Go prints them.

/** A JSON number as Go's strconv 'g' with the shortest digits that read back ("3", "0.5", "1e+21"). */
export function formatGoFloat(value: number): string {
  const magnitude = Math.abs(value);
  if (magnitude !== 0 && (magnitude < 1e-4 || magnitude >= 1e21)) {
    // Go pads the exponent to two digits.
    return value.toExponential().replace(/e(?<sign>[+-])(?<digit>\d)$/, 'e$<sign>0$<digit>');
  }
  return String(value);
}
