// Names what was observed: the objects behind addresses and rules. Nothing here decides where a packet went.

import type { EndpointSlice, NetworkPolicy, Node, Pod, Service } from '../../kubernetes/api/generated/types.ts';
import { cidrContains, parseCidrBlock, parseIp } from '../../kubernetes/api/util/ip.ts';
import { limits, selects } from '../../kubernetes/proxy/network-policy/rules.ts';
import { ipOf, portOf } from '../../nodes/network/packets.ts';
import type { KubeObject } from '../cluster-reader.ts';
import type { Hop } from './model.ts';

export interface ClusterObjects {
  pods: readonly Pod[];
  nodes: readonly Node[];
  services: readonly Service[];
  slices: readonly EndpointSlice[];
  policies: readonly NetworkPolicy[];
  racks: readonly { name: string; subnet: string }[];
}

export function references(kind: string, ...objects: (KubeObject | undefined)[]): NonNullable<Hop['objects']> {
  return objects
    .filter((object) => object !== undefined)
    .map(({ metadata }) => {
      const { namespace, name = '' } = metadata;
      return namespace ? { kind, namespace, name } : { kind, name };
    });
}

function contains(cidr: string | undefined, address: string): boolean {
  const block = parseCidrBlock(cidr ?? '');
  const ip = parseIp(address);
  return block !== undefined && ip !== undefined && cidrContains(block, ip);
}

const internalIp = ({ status }: Node) => status?.addresses?.find(({ type }) => type === 'InternalIP')?.address;

const ipv4Cidr = /^(?<prefix>\d+\.\d+\.\d+\.)(?<lastOctet>\d+)\//;

/** A node's own addresses: on eth0, and the first two of its pod CIDR, on the overlay device and the bridge. */
export function addressesOf(node: Node): string[] {
  const addresses: string[] = [];
  const ip = internalIp(node);
  if (ip !== undefined) addresses.push(ip);

  const podCidr = ipv4Cidr.exec(node.spec?.podCIDR ?? '')?.groups;
  if (podCidr) {
    const first = Number(podCidr.lastOctet);
    addresses.push(`${podCidr.prefix}${first}`, `${podCidr.prefix}${first + 1}`);
  }
  return addresses;
}

/** Methods take an IP address, with or without a port. */
export class Names {
  readonly #objects: ClusterObjects;

  constructor(objects: ClusterObjects) {
    this.#objects = objects;
  }

  pod(address: string): Pod | undefined {
    return this.#objects.pods.find(
      ({ spec, status }) =>
        !spec.hostNetwork && status?.podIP === ipOf(address) && !/Succeeded|Failed/.test(status.phase ?? ''),
    );
  }

  /** "pod web-1", or the IP address. */
  describePod(address: string): string {
    const pod = this.pod(address);
    return pod ? `pod ${pod.metadata.name}` : ipOf(address);
  }

  /** The node that has this address, or whose pod CIDR contains it. */
  node(address: string): Node | undefined {
    const ip = ipOf(address);
    return this.#objects.nodes.find((node) => internalIp(node) === ip || contains(node.spec?.podCIDR, ip));
  }

  rack(nodeName: string): string | undefined {
    const node = this.#objects.nodes.find(({ metadata }) => metadata.name === nodeName);
    return this.#objects.racks.find(({ subnet }) => node && contains(subnet, internalIp(node) ?? ''))?.name;
  }

  service(address: string): Service | undefined {
    const ip = ipOf(address);
    const port = portOf(address);
    const { services } = this.#objects;
    const atIp = services.filter(
      ({ spec, status }) =>
        spec?.clusterIP === ip ||
        spec?.externalIPs?.includes(ip) ||
        status?.loadBalancer?.ingress?.some((each) => each.ip === ip),
    );
    const withPort = (among: readonly Service[], field: 'port' | 'nodePort') =>
      among.find(({ spec }) => spec?.ports?.some((each) => each[field] === port));
    if (atIp.length > 0) return withPort(atIp, 'port') ?? atIp[0];
    return this.node(ip) ? withPort(services, 'nodePort') : undefined;
  }

  /** A Service's EndpointSlices. With `endpoint`, only those that list it. */
  slices(service: Service | undefined, endpoint?: string): EndpointSlice[] {
    return this.#objects.slices.filter(
      ({ metadata, endpoints }) =>
        metadata.namespace === service?.metadata.namespace &&
        metadata.labels?.['kubernetes.io/service-name'] === service?.metadata.name &&
        (!endpoint || endpoints?.some(({ addresses }) => addresses.includes(ipOf(endpoint)))),
    );
  }

  /** The policies from which the pod's chain for this direction was made. */
  policies(address: string, direction: 'ingress' | 'egress'): NetworkPolicy[] {
    const pod = this.pod(address);
    return this.#objects.policies.filter((policy) => pod && selects(policy, pod) && limits(policy, direction));
  }
}
