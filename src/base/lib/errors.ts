// Helpers for catching, wrapping and formatting errors.

/** An error's message, or any other value as a string. */
export function messageOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  // Node 26's DecompressionStream wraps zlib's errors in a TypeError without a message
  return error.message || (error.cause instanceof Error ? error.cause.message : '');
}

/** A rejection handler that prefixes the message, like Go's `fmt.Errorf("context: %w", err)`. */
export const wrapError =
  (context: string) =>
  (cause: unknown): never => {
    throw new Error(`${context}: ${messageOf(cause)}`, { cause });
  };

/** Several messages as one, in the format of apimachinery's aggregate error. */
export const joinErrors = (messages: readonly string[]): string =>
  messages.length === 1 ? messages[0]! : `[${messages.join(', ')}]`;

/** The synchronous form of `wrapError`. */
export function withErrorContext<T>(context: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    return wrapError(context)(error);
  }
}

/** The result of synchronous `work`, or undefined if it throws. */
export function attempt<T>(work: () => T): T | undefined {
  try {
    return work();
  } catch {
    return undefined;
  }
}
