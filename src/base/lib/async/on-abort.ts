// Shares one listener between all subscribers of a long-lived AbortSignal. Runtimes store listeners in a list and
// report many as a leak, and each AbortSignal.any call retains memory in its sources.

const subscribers = new WeakMap<AbortSignal, Set<() => void>>();

/** Calls `callback` when the signal aborts, or immediately if it has. Returns a function that unsubscribes. */
export function onAbort(signal: AbortSignal, callback: () => void): () => void {
  if (signal.aborted) {
    callback();
    return () => {};
  }
  const all = subscribers.get(signal) ?? listen(signal);
  all.add(callback);
  return () => all.delete(callback);
}

function listen(signal: AbortSignal): Set<() => void> {
  const all = new Set<() => void>();
  subscribers.set(signal, all);
  const notify = () => {
    for (const callback of all) callback();
    all.clear();
  };
  signal.addEventListener('abort', notify, { once: true });
  return all;
}
