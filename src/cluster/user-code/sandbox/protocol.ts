// The messages between the host and QuickJS. Only JSON crosses the boundary: a function crosses as a number by which the
// other side can call it, and a promise as a number that a later message settles.

export type Callable = (...args: unknown[]) => unknown;

export interface Thrown {
  name?: string;
  message?: string;
  stack?: string;
  /** Of a rejected request. */
  reason?: string;
  code?: number;
}

/** A call (`fn`, `args`), its result (`value`, `error` or `promise`), or the result of a promise (`settles`). */
export interface Message {
  fn?: number;
  /** Wrapped, because JSON would turn an undefined element into null. */
  args?: { value?: unknown }[];
  value?: unknown;
  error?: Thrown;
  promise?: number;
  settles?: number;
  /** The host's functions that the program can no longer reach. */
  released?: number[];
}

/** Where a function belongs in a message of the host, which sends `[message, references]`. */
export type Reference = [fn: number, key: string, path: string[]];

/** What stands for a function, or for NaN or an infinity, in a message of the guest. */
export interface Placeholder {
  $fn?: number;
  $number?: string;
}
