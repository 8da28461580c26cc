// The largest values of common integer fields.

export const maxPort = 65_535;
export const maxInt32 = 2 ** 31 - 1;
