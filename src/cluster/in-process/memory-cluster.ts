// A throwaway cluster that shares its thread with a UI: hollow nodes, and disks in memory.

import { withSeed } from '../../env/seeded-topics.ts';
import { createMemoryDisks } from '../../env/simulated/memory-disk.ts';
import { systemRandom } from '../../env/system-random.ts';
import type { ClusterConfig } from '../config/config.ts';
import { makeCredentials, processSeed } from '../config/plan.ts';
import type { Host, HostEvents } from './host.ts';
import { InProcessCluster } from './in-process-cluster.ts';
import { createNodeHost } from './node-host.ts';

/** A request is a function call here, so the UI would otherwise get trace events in the middle of rendering. */
const deferred = (events: HostEvents): HostEvents => ({
  ...events,
  trace: (record) => queueMicrotask(() => events.trace(record)),
  arrived: (...args) => queueMicrotask(() => events.arrived(...args)),
});

/** A restarted process is not seeded, because it would repeat generated names. */
function seeded(host: Host, seed: number): Host {
  const started = new Set<string>();
  return {
    ...host,
    up(name, role) {
      const process = host.up(name, role);
      if (started.has(name)) return process;
      started.add(name);
      return { ...process, env: { ...process.env, random: withSeed(systemRandom, processSeed(seed, name, role)) } };
    },
  };
}

/** With the same `seed`, it generates the same names as a cluster in workers. */
export function startMemoryCluster(config: ClusterConfig, seed?: number): InProcessCluster {
  const disks = createMemoryDisks();
  return new InProcessCluster({ config, credentials: makeCredentials(config, systemRandom) }, (events) => {
    const host = createNodeHost(deferred(events), (name) => disks.open(name));
    return seed === undefined ? host : seeded(host, seed);
  }).startAll();
}
