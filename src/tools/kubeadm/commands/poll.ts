// Waits for a condition, or retries an operation, until a timeout.

import { sleep } from '../../../base/env/clock.ts';
import type { Kube } from '../../kubectl/kube.ts';

const pollInterval = 500;

/** Polls until `check` is truthy. Undefined after `seconds`. */
export async function poll<T>({ io, signal }: Kube, seconds: number, check: () => Promise<T>): Promise<T | undefined> {
  for (let waited = 0; waited < seconds * 1000; waited += pollInterval) {
    const result = await check();
    if (result) return result;
    await sleep(io.clock, pollInterval, signal);
  }
  return undefined;
}

/** Ignores failures for `seconds`, and then makes a last attempt, whose error is thrown. */
export async function retry(kube: Kube, seconds: number, attempt: () => Promise<unknown>): Promise<void> {
  const succeeded = await poll(kube, seconds, async () => {
    try {
      await attempt();
      return true;
    } catch {
      return false;
    }
  });
  if (!succeeded) await attempt();
}
