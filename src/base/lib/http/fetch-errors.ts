// Network errors of fetch. Links imitate those of Node's fetch (undici), so that callers treat both alike.

const prefix = 'fetch failed';

/** The error of a fetch whose connection is refused. */
export function connectionError(url: string): TypeError {
  const host = URL.canParse(url) ? new URL(url).host : url;
  return new TypeError(`${prefix}: connect ECONNREFUSED ${host}`);
}

export const connectionLostError = (): TypeError => new TypeError(`${prefix}: connection lost`);

/** The server has handled the request, and drops the connection instead of responding. A proxy must do the same. */
export class ResponseLostError extends TypeError {
  constructor() {
    super(`${prefix}: connection lost`);
  }
}

/** Only the message distinguishes undici's network error from any other TypeError. */
export const isFetchFailure = (error: unknown): boolean =>
  error instanceof TypeError && error.message.startsWith(prefix);
