// Lets an API server call an etcd in its own thread without HTTP, for throughput. That bypasses the network, so it is
// suspended during faults.

import { createDirectEtcdClient, type DirectClientConfig } from '../../kubernetes/etcd/client/direct.ts';
import type { EtcdClient } from '../../kubernetes/etcd/client/types.ts';
import type { Backend } from '../../kubernetes/etcd/server/backend.ts';
import type { StoreContext } from '../assembly/assemble.ts';
import type { ConnectEtcd } from '../processes/process.ts';

export interface DirectEtcd extends Omit<DirectClientConfig, 'clock'> {
  /** Those of all members that have started. */
  backends(): Iterable<Pick<Backend, 'streams'>>;
}

const isOnPath = (process: string) => /^(etcd|kube-apiserver)-\d+$/.test(process);

export function connectDirectly({ faults, trace, processes }: StoreContext, etcd: DirectEtcd): ConnectEtcd {
  let membersAreUp = true;
  let isHealthy = true;
  function update(): void {
    const wasHealthy = isHealthy;
    isHealthy =
      membersAreUp &&
      faults.cuts.every(({ a, b }) => ![a, b].every((end) => end === '*' || isOnPath(end))) &&
      ![...(faults.troubles?.keys() ?? [])].some(isOnPath);
    if (isHealthy === wasHealthy) return;
    // Watchers resume through the other client.
    for (const { streams } of etcd.backends()) for (const stream of [...streams]) stream.noLeader();
  }
  // Every fault, and every change of a process's state, is recorded in the trace.
  trace.subscribe(([event]) => {
    if (event?.gate !== 'process') return;
    if (isOnPath(event.component))
      membersAreUp = processes().every(({ role, state }) => role !== 'etcd' || state === 'running');
    update();
  });

  return (env, openNetworkClient) => {
    const direct = createDirectEtcdClient({ ...etcd, clock: env.clock });
    let overNetwork: EtcdClient | undefined;
    function get(_: EtcdClient, method: keyof EtcdClient) {
      if (!isHealthy) overNetwork ??= openNetworkClient();
      const client = isHealthy ? direct : overNetwork!;
      return client[method].bind(client);
    }
    return new Proxy(direct, { get });
  };
}
