// The reconcile loop of the API server's internal controllers. Runs serially when their cached inputs change.

import type { Core } from '../server/core.ts';

const retryDelayMs = 10_000;

export interface Housekeeping {
  /** A fingerprint of the inputs. A change triggers a reconcile. */
  stamp(): string;
  /** Reconciles. A rejection, such as a conflict or an etcd outage, is retried later. */
  settle(): Promise<void>;
  /** How long to batch changes, in ms. Default 0. */
  delay?: number;
}

/** Watches the cache until stopped. */
export function keep(
  { env, store }: Pick<Core, 'env' | 'store'>,
  { stamp, settle, delay = 0 }: Housekeeping,
): { stop(): void } {
  let lastStamp = '';
  let stopped = false;
  /** Set while a reconcile is scheduled or running. */
  let cancel: (() => void) | undefined;

  const schedule = (wait: number) => {
    if (stopped || cancel) return;
    cancel = env.clock.after(wait, async () => {
      try {
        await settle();
        cancel = undefined;
        onAdvance();
      } catch {
        cancel = undefined;
        schedule(retryDelayMs);
      }
    });
  };

  function onAdvance(): void {
    const currentStamp = `${store.cache.fills} ${stamp()}`;
    if (currentStamp === lastStamp || cancel) return;
    lastStamp = currentStamp;
    schedule(delay);
  }

  const off = store.cache.onAdvance(onAdvance);
  onAdvance();
  return {
    stop() {
      stopped = true;
      cancel?.();
      off();
    },
  };
}
