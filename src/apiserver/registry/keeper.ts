// The reconcile loop of the API server's internal controllers. Runs serially when their cached inputs change.

import type { Core } from '../server/core.ts';

const retry = 10_000;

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
  let seen = '';
  let stopped = false;
  let cancel: (() => void) | undefined;

  const plan = (wait: number) => {
    if (stopped || cancel) return;
    cancel = env.clock.after(wait, async () => {
      try {
        await settle();
        cancel = undefined;
        onAdvance();
      } catch {
        cancel = undefined;
        plan(retry);
      }
    });
  };

  function onAdvance(): void {
    const now = `${store.cache.fills} ${stamp()}`;
    if (now === seen || cancel) return;
    seen = now;
    plan(delay);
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
