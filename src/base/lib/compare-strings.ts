/** Orders strings by UTF-16 code unit. Unlike `localeCompare`, the result is the same in every locale. */
export function compareStrings(a: string, b: string): number {
  if (a < b) return -1;
  return a > b ? 1 : 0;
}
