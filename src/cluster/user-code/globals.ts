// The globals of a user program, beside those of the language. There are no others: no network, storage or Intl.

/** Prints a line below the editor. Strings and errors appear as text, other values as JSON. */
export declare const console: Record<
  'log' | 'info' | 'warn' | 'error' | 'debug' | 'dir' | 'table' | 'trace',
  (...values: unknown[]) => void
> & { assert(condition: unknown, ...values: unknown[]): void };

/** Calls a function after `ms` of the cluster's time, which stops while the cluster is paused. */
export declare function setTimeout<A extends unknown[]>(
  callback: (...args: A) => void,
  ms?: number,
  ...args: A
): number;
export declare function setTimeout(callback: (value: undefined) => void, ms?: number): number;
/** Calls a function every `ms` of the cluster's time. */
export declare function setInterval<A extends unknown[]>(
  callback: (...args: A) => void,
  ms?: number,
  ...args: A
): number;
export declare function clearTimeout(id: number | undefined): void;
export declare function clearInterval(id: number | undefined): void;
export declare function queueMicrotask(callback: () => void): void;

export declare const performance: {
  /** The cluster's time in ms. */
  now(): number;
};

/** A deep copy. Throws for a function. */
export declare function structuredClone<T>(value: T): T;

/** Decodes base64, as in the `data` of a Secret. */
export declare function atob(base64: string): string;
/** Encodes a Latin-1 string as base64. */
export declare function btoa(text: string): string;

/** Encodes text as UTF-8. */
export declare class TextEncoder {
  encode(text?: string): Uint8Array;
}

export declare class TextDecoder {
  /** Default: "utf-8". */
  constructor(encoding?: string);
  decode(bytes?: ArrayBuffer | ArrayBufferView): string;
}

export declare const crypto: {
  randomUUID(): string;
  getRandomValues<T extends ArrayBufferView>(array: T): T;
  subtle: {
    /** `algorithm` is "SHA-1", "SHA-256", "SHA-384" or "SHA-512". */
    digest(algorithm: string | { name: string }, bytes: ArrayBuffer | ArrayBufferView): Promise<ArrayBuffer>;
  };
};

export declare class URLSearchParams {
  constructor(query?: string | Record<string, string> | Iterable<string[]>);
  get(name: string): string | null;
  getAll(name: string): string[];
  has(name: string): boolean;
  set(name: string, value: string): void;
  append(name: string, value: string): void;
  delete(name: string): void;
  toString(): string;
  [Symbol.iterator](): Iterator<string[]>;
}

/** Parses and changes a URL. Throws if it is invalid. */
export declare class URL {
  constructor(url: string | URL, base?: string | URL);
  static canParse(url: string, base?: string): boolean;
  href: string;
  readonly origin: string;
  protocol: string;
  username: string;
  password: string;
  host: string;
  hostname: string;
  port: string;
  pathname: string;
  search: string;
  hash: string;
  readonly searchParams: URLSearchParams;
  toString(): string;
}

export declare const self: typeof globalThis;
