// Tells a Linux node whether amd64 emulation is enabled. The watch starts with the node's first amd64 image.

import { sleep } from '../../base/env/clock.ts';
import type { Env } from '../../base/env/env.ts';
import { onAbort } from '../../base/lib/async/on-abort.ts';
import { emulationName } from '../../kubernetes/api/emulation.ts';
import { configMaps, InformerFactory, RestClient } from '../../kubernetes/client/index.ts';
import { kubeletVersion } from '../../kubernetes/kubelet/config.ts';
import { apiServerUrl, type ClusterPlan, tokenOf } from '../config/plan.ts';

/** Without an API server, emulation counts as disabled after this many ms. */
const syncTimeout = 10_000;

export function emulationSetting(env: Env, plan: ClusterPlan, signal: AbortSignal) {
  const listeners = new Set<() => void>();
  let enabled = false;
  let synced: Promise<unknown> | undefined;

  function watch(): Promise<unknown> {
    const client = new RestClient({
      fetch: (input, init) => env.network.fetch(input, init),
      server: apiServerUrl,
      token: tokenOf(plan, `system:node:${env.name}`),
      userAgent: `kubelet/${kubeletVersion}`,
      clock: env.clock,
    });
    const selection = { namespace: 'kube-system', fieldSelector: `metadata.name=${emulationName}` };
    const informer = new InformerFactory(env, client).of(configMaps, selection);
    informer.addHandler({
      onAdd() {
        enabled = true;
        for (const listener of listeners) listener();
      },
      onDelete() {
        enabled = false;
      },
    });
    void informer.run(signal);
    return Promise.race([informer.synced(), sleep(env.clock, syncTimeout, signal).catch(() => {})]);
  }

  return {
    async isEnabled(): Promise<boolean> {
      synced ??= watch();
      await synced;
      return enabled;
    },
    onEnabled(listener: () => void, until: AbortSignal): void {
      listeners.add(listener);
      onAbort(until, () => listeners.delete(listener));
    },
  };
}
