// An in-process cluster whose nodes are v86 machines, as in the page but without a browser. It runs in real time.

import { sleep } from '../../base/env/clock.ts';
import { dilatedClock } from '../../base/env/dilation/clock.ts';
import { wallNow } from '../../base/env/scaled-clock.ts';
import { createMemoryDisks } from '../../base/env/simulated/memory-disk.ts';
import { onAbort } from '../../base/lib/async/on-abort.ts';
import type { ClusterConfig } from '../../cluster/config/config.ts';
import { makePki } from '../../cluster/config/pki.ts';
import { type InProcessCluster, startInProcessCluster } from '../../cluster/in-process/in-process-cluster.ts';
import { nodeHost } from '../../cluster/in-process/node-host.ts';
import { linuxMachine } from '../../cluster/processes/linux-node.ts';
import { nodeProcess } from '../../cluster/processes/node.ts';
import { waitForNodes } from '../../lessons/runner/lifecycle.ts';
import { type Terminal, terminalFor } from '../../lessons/verify/commands.ts';
import { outboundFetchVia } from '../../nodes/image-store/outbound-fetch.ts';
import { fileServer } from '../../nodes/machine/file-server/address.ts';
import { startFileServer } from '../../nodes/machine/file-server/server.ts';
import { nodePackages } from '../../package-managers/node-packages.ts';

const pollMs = 250;

type NodeOptions = Parameters<typeof linuxMachine>[3];

/**
 * Keeps everything in memory. Nodes have no egress if `assets` is a function, such as `siteFetch`. If it is the URL of a
 * local server, they download images and packages through it. `options` override these defaults.
 */
export async function startLinuxCluster(
  config: ClusterConfig,
  assets: NodeOptions['assets'],
  options: Partial<NodeOptions> = {},
): Promise<InProcessCluster> {
  const disks = createMemoryDisks();
  const blobs = disks.open('images');
  const fetch = typeof assets === 'string' ? outboundFetchVia(assets, 'packages') : undefined;
  const packages = nodePackages({ cache: disks.open('packages'), fetch });
  const nodes = nodeProcess(async (env, plan, node, progress, { killed }) => {
    const machine = await linuxMachine(env, plan, node, { assets, blobs, packages, progress, ...options });
    // There is no worker whose termination would end the emulator.
    if (killed) onAbort(killed, () => void machine.stop());
    return machine;
  });
  const plan = { pki: await makePki(config, wallNow()), addons: true };
  const cluster = startInProcessCluster({ config, host: nodeHost({ openDisk: disks.open }), nodes, plan });
  startFileServer(cluster.host.up(fileServer, 'node').env);
  return cluster;
}

/** Waits until all nodes are ready, and rejects if one fails to start. Pass the result to `commandsFor` or `runShell`. */
export async function openTerminal(cluster: InProcessCluster): Promise<Terminal> {
  await waitForNodes({
    cluster,
    async rest() {
      const failed = cluster.processes().find(({ role, state }) => role === 'node' && state === 'failed');
      if (failed) throw new Error(`${failed.name} could not start: ${failed.message}`);
      await sleep(dilatedClock, pollMs);
    },
  });
  const timers = { after: dilatedClock.after.bind(dilatedClock), timerNow: () => dilatedClock.now() };
  return terminalFor(cluster, { now: () => cluster.clock.now(), timeSync: cluster.clock.timeSync, ...timers });
}
