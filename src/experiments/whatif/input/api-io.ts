// Lets kubectl's client and discovery work on a bare `fetch`, without a terminal.

import type { Clock } from '../../../base/env/clock.ts';
import type { KubectlIo } from '../../../tools/kubectl/io.ts';
import { createKubeconfig } from '../../../tools/kubectl/kubeconfig.ts';

/** The client sets timers only for --request-timeout. */
const stoppedClock: Clock = { now: () => 0, after: () => () => {} };

export function apiIo(api: Pick<KubectlIo, 'fetch'>, signal?: AbortSignal): KubectlIo {
  // All kinds are listed at once, and Node reports more than ten listeners on one signal as a leak.
  const withOwnSignal = (init?: RequestInit) =>
    init?.signal ? { ...init, signal: AbortSignal.any([init.signal]) } : init;
  return {
    fetch: (path, init) => api.fetch(path, withOwnSignal(init)),
    stdout() {},
    stderr() {},
    files: { read: async () => undefined, list: async () => undefined },
    clock: stoppedClock,
    config: createKubeconfig(),
    signal,
  };
}
