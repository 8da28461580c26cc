// Dynamic imports for components. An import takes real time, so a simulation stops virtual time until it is done.

import { isCryptoOrdered, withCrypto } from './crypto.ts';

/** Runs `load`, which may only import: in a simulation it shares a queue with Web Crypto, so calls must not nest. */
export function loadModule<T>(load: () => Promise<T>): Promise<T> {
  if (!isCryptoOrdered()) return load();
  // Always resolves in a later task, so that the order of events does not depend on whether the module was cached.
  return withCrypto(() => load().finally(() => new Promise((resolve) => setTimeout(resolve))));
}
