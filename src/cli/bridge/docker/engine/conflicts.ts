// Finds what is in the way of a cluster's nodes: another cluster's nodes, and networks with their addresses.

import { networkInterfaces } from 'node:os';
import { containsCidr } from '../../../../kubernetes/api/util/ip.ts';
import type { DockerClient } from '../../../../nodes/docker/client/client.ts';
import { clusterLabel, kindLabel, nodeLabel } from '../../../../nodes/docker/client/labels.ts';
import { hasRunningAgent } from '../../../../nodes/docker/host/node-resources.ts';
import { addressText, subnetOf } from '../../../../nodes/network/subnet.ts';

export interface NodesWanted {
  nodeNames: readonly string[];
  /** The cluster's ID, or the prefix of its label. Empty for an ephemeral cluster. */
  cluster: string;
  /** The range from which the node IPAM controller assigns pod CIDRs, or the nodes' pod CIDRs if they are fixed. */
  podSubnet: string | readonly string[];
}

type Labels = Record<string, string> | null;

interface Network {
  Name: string;
  Labels: Labels;
  IPAM: { Config: { Subnet?: string }[] | null };
}

const nodeCidrBits = 24;
/** This computer's interface for a Docker network: "br-992eeb924a8c" on Linux, "bridge101" on a Mac with OrbStack. */
const engineBridge = /^(br-|bridge\d+$)/;

const isOfCluster = (labels: Labels, cluster: string) =>
  cluster !== '' && !!labels?.[clusterLabel]?.startsWith(cluster);

const removalOf = (node: string) => `docker rm -f $(docker ps -aq --filter label=${nodeLabel}=${node})`;

/** Rejects if another cluster has one of the nodes. What an ephemeral cluster has left behind is adopted. */
export async function checkNodeNames(docker: DockerClient, { nodeNames, cluster }: NodesWanted): Promise<void> {
  const query = { all: true, filters: JSON.stringify({ label: [`${kindLabel}=node`] }) };
  for (const { Id, Labels } of await docker.json<{ Id: string; Labels: Labels }[]>('GET', '/containers/json', {
    query,
  })) {
    const name = Labels?.[nodeLabel] ?? '';
    if (!nodeNames.includes(name) || isOfCluster(Labels, cluster)) continue;
    if (Labels?.[clusterLabel])
      throw new Error(
        `node ${name} on the engine at unix://${docker.socketPath} belongs to another Drydock cluster: start that one, ` +
          `or remove the node and its pods with: ${removalOf(name)}`,
      );
    // An ephemeral cluster cannot tell another's agent from that of its own last run, which lingers briefly.
    if (cluster !== '' && (await hasRunningAgent(docker, await docker.json('GET', `/containers/${Id}/json`))))
      throw new Error(`another Drydock is using this engine as node ${name}: stop it first`);
  }
}

/** Rejects if another network of the engine overlaps a pod CIDR. Resolves with the subnets of the nodes' own networks. */
export async function checkDockerNetworks(docker: DockerClient, nodes: NodesWanted): Promise<string[]> {
  const podCidrs = podCidrsOf(nodes);
  // A node adopts or replaces the network that carries its name.
  const isOwn = ({ Labels }: Network) =>
    isOfCluster(Labels, nodes.cluster) || nodes.nodeNames.includes(Labels?.[nodeLabel] ?? '');
  const ownSubnets: string[] = [];
  for (const network of await docker.json<Network[]>('GET', '/networks'))
    for (const { Subnet = '' } of network.IPAM.Config ?? []) {
      const podCidr = podCidrs.find((own) => containsCidr(own, Subnet) || containsCidr(Subnet, own));
      if (!podCidr) continue;
      if (!isOwn(network))
        throw new Error(
          `the Docker network "${network.Name}" (${Subnet}) overlaps the pod CIDR ${podCidr}: ${remedyFor(network)}`,
        );
      ownSubnets.push(Subnet);
    }
  return ownSubnets;
}

/**
 * Throws if an address of this computer lies in a pod CIDR. A wider network, such as a campus's 10.0.0.0/8, only gets a
 * warning, which is returned: the more specific route to the node's network wins.
 */
export function checkHostNetworks(nodes: NodesWanted, ownSubnets: readonly string[]): string[] {
  const podCidrs = podCidrsOf(nodes);
  const isOwnBridge = (name: string, cidr: string) =>
    engineBridge.test(name) && ownSubnets.some((subnet) => containsCidr(subnet, cidr));
  const warnings: string[] = [];
  for (const [name, addresses = []] of Object.entries(networkInterfaces()))
    for (const { address, cidr } of addresses) {
      if (!cidr || isOwnBridge(name, cidr)) continue;
      const podCidr = podCidrs.find((own) => containsCidr(own, `${address}/32`));
      if (podCidr)
        throw new Error(
          `this computer's address on ${name} (${cidr}) is in the pod CIDR ${podCidr}: ` +
            'disconnect from that network or VPN, or stop the program that created the interface',
        );
      const shadowed = podCidrs.filter((own) => containsCidr(cidr, own));
      if (shadowed.length > 0)
        warnings.push(
          `Warning: while the nodes exist, hosts in ${shadowed.join(', ')} on the network of ${name} (${cidr}) may be unreachable.`,
        );
    }
  return warnings;
}

function remedyFor({ Name, Labels }: Network): string {
  if (Name === 'bridge') return `change "bip" in the engine's daemon.json`;
  const node = Labels?.[nodeLabel];
  const remove = `docker network rm ${Name}`;
  if (!node) return `remove it with: ${remove}`;
  return `it belongs to node ${node} of another Drydock cluster. Remove that node and its pods with: ${removalOf(node)}; ${remove}`;
}

/** The controller assigns the lowest free pod CIDR to whichever node registers next, including the control plane's. */
function podCidrsOf({ podSubnet, nodeNames }: NodesWanted): readonly string[] {
  if (typeof podSubnet !== 'string') return podSubnet;
  const { first, prefix } = subnetOf(podSubnet);
  if (prefix >= nodeCidrBits) return [podSubnet];
  const length = Math.min(nodeNames.length + 1, 2 ** (nodeCidrBits - prefix));
  return Array.from({ length }, (_, i) => `${addressText(first + i * 2 ** (32 - nodeCidrBits))}/${nodeCidrBits}`);
}
