// Web Crypto for components. Its results arrive at unpredictable times, so a simulation serializes the calls and stops
// virtual time during each (`cryptoIdle`) to stay deterministic.

let last: Promise<unknown> = Promise.resolve();
let outstanding = 0;
let isSerialized = false;

/** Serializes all later calls, for a simulation in this thread. */
export function orderCrypto(ordered = true): void {
  isSerialized = ordered;
}

/** Runs one WebCrypto call, or other work that takes real time, such as compression. */
export function withCrypto<T>(call: (subtle: SubtleCrypto) => Promise<T>): Promise<T> {
  if (!isSerialized) return call(crypto.subtle);
  outstanding++;
  const result = last.then(() => call(crypto.subtle));
  last = result.then(
    () => outstanding--,
    () => outstanding--,
  );
  return result;
}

/** Whether no call is in flight. */
export function cryptoIdle(): boolean {
  return outstanding === 0;
}

/** Resolves when the calls made so far have finished. */
export const cryptoSettled = (): Promise<unknown> => last;

export const isCryptoOrdered = (): boolean => isSerialized;
