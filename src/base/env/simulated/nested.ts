// Simulations that a simulated program runs, as `whatif` does in a simulated terminal. They take real time, during which
// the virtual time of every other simulation in this thread stands still, so that those stay deterministic.

import { isCryptoOrdered, orderCrypto } from '../crypto.ts';

const inProgress = new Set<Promise<void>>();
let wasCryptoOrdered = false;

/** Resolves when some of the nested work has ended. Undefined if there is none. */
export const nestedWork = (): Promise<void> | undefined => inProgress.values().next().value;

/** Runs `work`, which must not wait for an outer simulation. The simulations that it creates are nested ones. */
export async function runNested<T>(work: () => Promise<T>): Promise<T> {
  if (inProgress.size === 0) wasCryptoOrdered = isCryptoOrdered();
  let release = () => {};
  const ended = new Promise<void>((resolve) => {
    release = resolve;
  });
  inProgress.add(ended);
  try {
    return await work();
  } finally {
    inProgress.delete(ended);
    // A cluster that runs in real time goes on without the order that a simulation imposes.
    if (inProgress.size === 0) orderCrypto(wasCryptoOrdered);
    release();
  }
}
