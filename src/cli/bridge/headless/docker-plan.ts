// What a headless cluster will do on its Docker engines: a summary before it starts, and the requests of a dry run.

import { ScaledClock } from '../../../base/env/scaled-clock.ts';
import { allNodes, type ClusterConfig } from '../../../cluster/config/config.ts';
import { planOf } from '../../../nodes/docker/host/plan.ts';
import { describeHostAccess } from '../../../nodes/docker/settings.ts';
import { addressText, subnetOf } from '../../../nodes/network/subnet.ts';
import { nodeAddresses } from '../docker/node-addresses.ts';
import { readClusterId } from './cluster-id.ts';
import { type CheckedEngine, checkEngines } from './docker-engines.ts';
import type { DockerOptions, ServeOptions } from './options.ts';
import { headlessConfig } from './plan.ts';

const addressesPerNode = 256;

/** Returns lines of text. An engine that is a single node is mentioned only if something is removed from it. */
export function summaryOf(engines: readonly CheckedEngine[], { docker, dataDir }: ServeOptions): string[] {
  const removals = engines
    .filter(({ leftovers }) => leftovers.length > 0)
    .map(({ leftovers }) => `What an earlier run left of ${leftovers.join(', ')} is removed first.`);
  const [engine] = engines;
  if (!docker?.nodes || !engine) return removals;
  return [
    `Engine: ${engine.description}, at unix://${engine.socketPath}`,
    `Drydock ${dataDir === undefined ? 'creates' : 'creates or reuses'} there:`,
    `  a container, a network and a volume for each node: ${engine.nodeNames.map((name) => `drydock-${name}`).join(', ')}`,
    '  the containers of pods, and a volume for each PersistentVolume',
    '  a container for each node port, load balancer port and hostPort, which publishes it on 127.0.0.1',
    '  the image drydock/agent, and copies of the bundled images that pods use',
    describeHostAccess(docker.settings),
    dataDir === undefined
      ? 'All of it, including the data, is removed when this command ends. To keep it, use --data-dir.'
      : 'Pods keep running when this command ends.',
    ...removals,
    ...engine.warnings,
  ];
}

/** Describes what would be done, without doing it. Rejects if the cluster could not start on its engines. */
export async function dryRun(options: ServeOptions, docker: DockerOptions): Promise<string[]> {
  const config = headlessConfig(options);
  const cluster = (options.dataDir && readClusterId(options.dataDir)) || '';
  const clock = new ScaledClock();
  const engines = await checkEngines({ docker, config, cluster, clock }).finally(() => clock.close());
  const lines = summaryOf(engines, options);
  for (const [engineIndex, { socketPath, nodeNames }] of engines.entries())
    for (const [i, nodeName] of nodeNames.entries()) {
      const addresses = docker.nodes ? likelyAddresses(config, i) : nodeAddresses(engineIndex);
      const network = { nodeName, ...addresses, clusterCidr: '', routes: [] };
      lines.push(...(await planOf({ socketPath, nodeName, cluster }, network)));
    }
  return lines;
}

/** The controller manager assigns pod CIDRs in the order in which nodes register. The first subnet stays unused. */
function likelyAddresses(config: ClusterConfig, index: number) {
  const first = subnetOf(config.networking.podSubnet).first + (index + 1) * addressesPerNode;
  return { podCidr: `${addressText(first)}/24`, nodeIp: allNodes(config)[index]?.ip ?? '' };
}
