// WebCrypto as components use it. The platform computes it elsewhere and answers some turns later, on nobody's clock; so in a simulation calls run one after
// another, and it lets virtual time stand still while one is at work (`cryptoIdle`). Otherwise the same seed would not give the same run.

let last: Promise<unknown> = Promise.resolve();
let outstanding = 0;
let inTurn = false;

/** From now on calls wait for each other: a simulation runs in this thread. */
export function orderCrypto(): void {
  inTurn = true;
}

/** Runs one WebCrypto call. */
export function withCrypto<T>(call: (subtle: SubtleCrypto) => Promise<T>): Promise<T> {
  if (!inTurn) return call(crypto.subtle);
  outstanding++;
  const result = last.then(() => call(crypto.subtle));
  last = result.then(
    () => outstanding--,
    () => outstanding--,
  );
  return result;
}

/** Whether no call is under way. */
export function cryptoIdle(): boolean {
  return outstanding === 0;
}
