// The live cluster as `why` reads it. The page's watched lists may lag behind a script, or be rewound.

import { timeoutSignal } from '../../../base/env/clock.ts';
import { abortable } from '../../../base/lib/async/abortable.ts';
import { nodeOfProcess } from '../../../cluster/config/config.ts';
import { faultStateOf } from '../../../cluster/fault-state.ts';
import { connectNode } from '../../../cluster/node-client.ts';
import { readNodeServices } from '../../../cluster/read-node-services.ts';
import type { ClusterReader } from '../../../explain/cluster-reader.ts';
import { createClusterReader, readNodePath } from '../../../explain/create-reader.ts';
import type { ShellIo } from '../../command.ts';
import { pageMistakesOf } from './page-mistakes.ts';

/** A frozen or partitioned node never responds. */
const nodeTimeoutMs = 5000;

/** The nodes of a paused cluster may not respond, so they are not read. */
export function liveReader(
  io: Pick<ShellIo, 'cluster' | 'fetch' | 'clock'>,
  isPaused = io.cluster?.clock.paused,
): ClusterReader {
  const { cluster, clock } = io;
  const fetch: ShellIo['fetch'] = (path, init) => (cluster ?? io).fetch(path, init);
  const reader = createClusterReader({
    fetch,
    now: clock.now(),
    steps: clock.timeSync?.steps,
    slowedAt: cluster?.clock.slowedAt,
    processes: cluster?.processes() ?? [],
    faults: cluster && faultStateOf(cluster),
    underlay: cluster?.config.racks && { racks: cluster.config.racks, faults: cluster.faults.router },
    async hostOf(process) {
      const node = cluster && nodeOfProcess(cluster.config, process);
      return node && connectNode(cluster, node.name);
    },
    servicesOf: cluster && !isPaused ? (node) => readNodeServices(cluster, node, clock) : undefined,
    async readNode(path) {
      if (isPaused) return undefined;
      const { signal, cancel } = timeoutSignal(clock, nodeTimeoutMs);
      return abortable(readNodePath(fetch, path, signal), signal).finally(cancel);
    },
  });
  return { ...reader, isPaused, pageMistakes: [...pageMistakesOf(cluster).values()] };
}
