// Dynamic imports for components. An import takes real time, so a simulation stops virtual time until it is done.

import { isCryptoOrdered, withCrypto } from './crypto.ts';
import { nextMacrotask } from './macrotask.ts';

/** Explains why a script could not be downloaded. */
export const reloadAdvice = 'The site was updated or cannot be reached. Reload the page.';

function explain(error: unknown): never {
  // the messages of Chromium and Firefox, and of Safari
  if (error instanceof TypeError && /dynamically imported module|Importing a module script/.test(error.message))
    throw new Error(`Part of Drydock could not be loaded. ${reloadAdvice}`, { cause: error });
  throw error;
}

/** Runs `load`, which may only import: in a simulation it shares a queue with Web Crypto, so calls must not nest. */
export function loadModule<T>(load: () => Promise<T>): Promise<T> {
  if (!isCryptoOrdered()) return load().catch(explain);
  // Always resolves in a later task, so that the order of events does not depend on whether the module was cached.
  return withCrypto(() => load().finally(nextMacrotask));
}
