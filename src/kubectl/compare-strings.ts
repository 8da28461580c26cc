/** Orders strings by code unit, so that kubectl's output does not depend on the locale. */
export function compareStrings(a: string, b: string): number {
  if (a < b) return -1;
  return a > b ? 1 : 0;
}
