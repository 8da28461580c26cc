// Parses `racks`, and checks the placement of nodes in them.

import { formatCidr, parseCidrBlock } from '../../kubernetes/api/util/ip.ts';
import { subnetOf } from '../../nodes/network/subnet.ts';
import { type ClusterConfig, limits, type RackConfig, rackCapacity, zoneLabel } from './config.ts';
import { object, oneOf, show } from './fields.ts';
import { advertiseAddress } from './pki.ts';

/** Faults address racks and processes by name alike. */
const reservedName = /^(node-?\d+|controlplane\d*|etcd-\d+|kube-.*|page|outside|router|file-server)$/;
const rackName = /^[a-z]([-a-z0-9]{0,30}[a-z0-9])?$/;
const labelValue = /^[a-z0-9]([-\w.]{0,61}[a-z0-9])?$/i;

const reservedSubnets = [
  { cidr: `${advertiseAddress.address}/32`, use: "the API server's address" },
  { cidr: '172.18.255.0/24', use: 'the addresses of load balancers' },
  { cidr: '172.17.0.0/16', use: "Docker's bridge on the nodes" },
  { cidr: '0.0.0.0/8', use: 'reserved addresses' },
  { cidr: '127.0.0.0/8', use: 'loopback addresses' },
  { cidr: '169.254.0.0/16', use: 'link-local addresses' },
  { cidr: '224.0.0.0/3', use: 'multicast and reserved addresses' },
];

export function readRacks(value: unknown, config: ClusterConfig, errors: string[]): RackConfig[] | undefined {
  if (value === undefined) {
    for (const [i, { rack }] of config.nodes.entries())
      if (rack !== undefined) errors.push(`nodes[${i}].rack: Forbidden: may not be set without racks`);
    return undefined;
  }
  if (!Array.isArray(value) || value.length === 0 || value.length > limits.racks) {
    errors.push(`racks: Invalid value: must be a list of 1 to ${limits.racks} racks`);
    return undefined;
  }
  const racks = value.map((item, i) => readRack(item, i, errors));
  checkConflicts(racks, config, errors);
  checkPlacement(racks, config, errors);
  return racks;
}

function readRack(value: unknown, index: number, errors: string[]): RackConfig {
  const path = `racks[${index}]`;
  const defaultSubnet = `172.18.${index + 1}.0/24`;
  const { name, subnet = defaultSubnet, zone } = object(value, path, ['name', 'subnet', 'zone'], errors);
  const invalid = (key: string, given: unknown, why: string) =>
    errors.push(`${path}.${key}: Invalid value: ${show(given)}: ${why}`);
  if (name === undefined) errors.push(`${path}.name: Required value`);
  else if (typeof name !== 'string' || !rackName.test(name))
    invalid('name', name, "must be 1 to 32 lower case letters, digits or '-', beginning with a letter");
  else if (reservedName.test(name)) invalid('name', name, 'is reserved for a node or another part of the cluster');

  if (zone !== undefined && (typeof zone !== 'string' || !labelValue.test(zone)))
    invalid('zone', zone, 'must be a label value that is not empty');

  const block = typeof subnet === 'string' ? parseCidrBlock(subnet) : undefined;
  const isValid = block?.ip.bytes.length === 4 && block.bits >= 16 && block.bits <= 29;
  if (!isValid)
    invalid('subnet', subnet, `must be an IPv4 network with a prefix of 16 to 29, such as ${defaultSubnet}`);
  else if (formatCidr(block) !== subnet) invalid('subnet', subnet, `must be a network address: ${formatCidr(block)}`);
  return { name: String(name), subnet: isValid ? formatCidr(block) : defaultSubnet, zone: String(zone ?? name) };
}

function checkConflicts(racks: RackConfig[], { networking }: ClusterConfig, errors: string[]): void {
  const taken = [
    { cidr: networking.podSubnet, use: 'networking.podSubnet' },
    { cidr: networking.serviceSubnet, use: 'networking.serviceSubnet' },
    ...reservedSubnets,
  ];
  for (const [i, { name, subnet }] of racks.entries()) {
    if (racks.findIndex((other) => other.name === name) < i)
      errors.push(`racks[${i}].name: Duplicate value: "${name}"`);
    const { first, last } = subnetOf(subnet);
    const overlap = taken.find(({ cidr }) => subnetOf(cidr).first <= last && first <= subnetOf(cidr).last);
    if (overlap)
      errors.push(`racks[${i}].subnet: Invalid value: "${subnet}": overlaps ${overlap.use} (${overlap.cidr})`);
    taken.push({ cidr: subnet, use: `racks[${i}].subnet` });
  }
}

function checkPlacement(racks: RackConfig[], { nodes, kubeadm }: ClusterConfig, errors: string[]): void {
  const names = racks.map(({ name }) => name) as [string, ...string[]];
  for (const [i, { role, rack, labels }] of nodes.entries()) {
    if (role === 'worker' || kubeadm) oneOf(rack, `nodes[${i}].rack`, names, errors);
    else if (rack !== undefined)
      errors.push(`nodes[${i}].rack: Forbidden: the control plane is in a rack only when kubeadm is set`);
    if (labels?.[zoneLabel] !== undefined)
      errors.push(`nodes[${i}].labels.${zoneLabel}: Forbidden: set the zone of the node's rack instead`);
  }
  for (const [i, rack] of racks.entries()) {
    const count = nodes.filter((node) => node.rack === rack.name).length;
    if (count > rackCapacity(rack))
      errors.push(
        `racks[${i}].subnet: Invalid value: "${rack.subnet}": has addresses for ${rackCapacity(rack)} nodes, but the rack has ${count}`,
      );
  }
}
