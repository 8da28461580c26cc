// Starts v86 nodes for tests under Node.js, on a real clock and a shared Ethernet.

import type { BlockStore } from '../../../base/env/block-store.ts';
import { LocalNetwork } from '../../../base/env/node/local-network.ts';
import { createNodeEnv } from '../../../base/env/node/node-env.ts';
import { ScaledClock } from '../../../base/env/scaled-clock.ts';
import { createMemoryBlocks } from '../../../base/env/simulated/memory-blocks.ts';
import { createMemoryDisks } from '../../../base/env/simulated/memory-disk.ts';
import { nodePackages } from '../../../package-managers/node-packages.ts';
import { fetchPublic } from '../../machine/testing/image.ts';
import { createV86Node, type V86NodeOptions } from '../index.ts';

/**
 * Starts `count` machines that share disks, node-1 at 172.18.0.2 with pods in 10.244.1.0/24 and so on, and configures
 * their network.
 */
export async function startTestNodes(
  count: number,
  blocks: BlockStore = createMemoryBlocks(),
  options: Partial<V86NodeOptions> = {},
) {
  const network = new LocalNetwork();
  const clock = new ScaledClock();
  const names = Array.from({ length: count }, (_, i) => `node-${i + 1}`);
  const podCidr = (i: number) => `10.244.${i + 1}.0/24`;
  return Promise.all(
    names.map(async (name, i) => {
      const env = createNodeEnv(name, { network, clock, disk: createMemoryDisks().open(name), blocks });
      const node = await createV86Node(env, {
        assets: fetchPublic,
        peers: names,
        packages: nodePackages(),
        ...options,
      });
      await node.os.configureNetwork({
        nodeName: name,
        nodeIp: `172.18.0.${i + 2}`,
        podCidr: podCidr(i),
        clusterCidr: '10.244.0.0/16',
        routes: names.map((_, j) => ({ podCidr: podCidr(j), via: `172.18.0.${j + 2}` })).filter((_, j) => j !== i),
      });
      return { env, ...node };
    }),
  );
}
