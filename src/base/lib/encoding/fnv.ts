// The parameters of the 32-bit FNV hashes. Callers differ in the variant and the input that they hash, and some store
// the result.

export const fnvOffsetBasis = 0x811c9dc5;
export const fnvPrime = 0x01000193;
