// Engine requests that create a node's volume, network and container, which share one name. The dry run prints them.

import type { NodeNetworkConfig } from '../../../kubernetes/cri/node-os.ts';
import { clusterLabel, configLabel, labelsOf } from '../client/labels.ts';
import type { BoundMount } from '../storage/node-mounts.ts';
import { protectedVolumeRequest, pruneProtection } from '../storage/protected-volumes.ts';

/** Positions in the pod CIDR. */
const gatewayOffset = 1;
const nodeOffset = 2;

export interface NodeNames {
  nodeName: string;
  /** Name of the node's network, volume and container. */
  name: string;
  cluster: string;
}

export const nodeNames = (nodeName: string, cluster: string): NodeNames => ({
  nodeName,
  cluster,
  name: `drydock-${nodeName}`,
});

const labelsFor = ({ nodeName, cluster }: NodeNames) => ({ ...labelsOf(nodeName, 'node'), [clusterLabel]: cluster });

/** Holds the pods' files. */
export const volumeRequest = (names: NodeNames) => protectedVolumeRequest(names.name, labelsFor(names));

/** Keeps `docker volume rm` from removing the node's volume. If that is missing, the engine creates it. */
const volumeMount = (names: NodeNames) => ({
  Type: 'volume',
  Source: names.name,
  Target: '/volume',
  ReadOnly: true,
  VolumeOptions: { NoCopy: true, Labels: labelsFor(names), DriverConfig: { Name: 'local', Options: pruneProtection } },
});

/** The node's uplink. Its subnet is the pod CIDR, so the engine masquerades what pods send to the internet. */
export const networkRequest = (names: NodeNames, podCidr: string) => ({
  Name: names.name,
  Driver: 'bridge',
  CheckDuplicate: true,
  Labels: labelsFor(names),
  IPAM: { Config: [{ Subnet: podCidr, IPRange: halvesOf(podCidr)[0], Gateway: gatewayOf(podCidr) }] },
});

/** The value of the label that tells whether a node's container has these mounts. */
export const mountsLabel = (mounts: readonly BoundMount[]) => (mounts.length > 0 ? JSON.stringify(mounts) : undefined);

/** The node's container. */
export const nodeRequest = (
  names: NodeNames,
  image: string,
  config: NodeNetworkConfig,
  mounts: readonly BoundMount[] = [],
) => ({
  Image: image,
  Hostname: names.nodeName,
  Labels: { ...labelsFor(names), [configLabel]: mountsLabel(mounts) },
  HostConfig: {
    // Needed to enter pod network namespaces and the engine's mount namespace, and to mount and chown volumes there.
    CapAdd: ['SYS_ADMIN', 'SYS_PTRACE', 'NET_ADMIN', 'DAC_READ_SEARCH'],
    // Allows the TAP device that connects to the cluster's Ethernet.
    DeviceCgroupRules: ['c 10:200 rwm'],
    SecurityOpt: ['apparmor=unconfined', 'seccomp=unconfined'],
    PidMode: 'host',
    // Lets the agent find the cgroups of hosted containers.
    CgroupnsMode: 'host',
    IpcMode: 'shareable',
    NetworkMode: names.name,
    Mounts: [
      volumeMount(names),
      ...mounts.map(({ source, root, readOnly }) => ({
        Type: 'bind',
        Source: source,
        Target: root,
        ReadOnly: readOnly,
      })),
    ],
    Sysctls: { 'net.ipv4.ip_forward': '1' },
    LogConfig: { Type: 'none' },
  },
  NetworkingConfig: { EndpointsConfig: { [names.name]: { IPAMConfig: { IPv4Address: addressOf(config) } } } },
});

export const gatewayOf = (cidr: string): string => addressIn(cidr, gatewayOffset);

const addressOf = ({ podCidr, nodeIp }: NodeNetworkConfig) =>
  inRange(podCidr, nodeIp) ? nodeIp : addressIn(podCidr, nodeOffset);

/** The engine allocates from the lower half, and pod-network.ts from the upper one. */
export function halvesOf(cidr: string): [string, string] {
  const length = Number(cidr.split('/')[1]) + 1;
  return [`${addressIn(cidr, 0)}/${length}`, `${addressIn(cidr, 2 ** (32 - length))}/${length}`];
}

/** The pod IPs: the upper half of the CIDR, without the broadcast address. */
export function podAddresses(cidr: string): string[] {
  const prefixLength = Number(cidr.split('/')[1]);
  const half = 2 ** (32 - prefixLength) / 2;
  return Array.from({ length: half - 1 }, (_, i) => addressIn(cidr, half + i));
}

const toNumber = (ip: string) => ip.split('.').reduce((sum, part) => sum * 256 + Number(part), 0);

/** The n-th address of a range: "10.244.1.0/24", 2 gives "10.244.1.2". */
function addressIn(cidr: string, n: number): string {
  const value = toNumber(cidr.split('/')[0] as string) + n;
  return [24, 16, 8, 0].map((shift) => Math.floor(value / 2 ** shift) % 256).join('.');
}

/** Whether an IP is in the pod CIDR and is not its network, gateway or broadcast address. */
function inRange(cidr: string, ip: string): boolean {
  const [base = '', length = '32'] = cidr.split('/');
  const size = 2 ** (32 - Number(length));
  const offset = toNumber(ip) - toNumber(base);
  return offset > gatewayOffset && offset < size - 1;
}
