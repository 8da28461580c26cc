/** The value of an operation that succeeded, or the error message of one that failed. */
export type Result<T> = { ok: true; value: T } | { ok: false; error: string };
