/** A promise with its `resolve`. Stands in for `Promise.withResolvers`, which is newer than the supported browsers. */
export function deferred<T>(): { promise: Promise<T>; resolve(value: T): void } {
  let resolve!: (value: T) => void;
  const promise = new Promise<T>((settle) => {
    resolve = settle;
  });
  return { promise, resolve };
}
