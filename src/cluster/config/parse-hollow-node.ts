// Parses the fields that only a hollow worker may have: `name` and `capacity`. The replays of `whatif` use them.
//
// A node's name is also its host name on the cluster's network and a part of its disk's name, and it may come from a
// link. It must therefore not be that of any other host or disk.

import { isDns1123Subdomain } from '../../kubernetes/api/names.ts';
import { allNodes, type ClusterConfig, components, type NodeConfig } from './config.ts';
import { type Fields, object, show, whole } from './fields.ts';

const maxCapacity = { cpu: 10_000, memoryBytes: 2 ** 50, pods: 10_000 };
/** The name is also the value of the label kubernetes.io/hostname, without which a node cannot register. */
const maxNameLength = 63;

const componentName = new RegExp(`^(${components.join('|')})(-\\d+)?$`);
const otherHosts = ['page', 'outside', 'router', 'file-server'];
/** A prefix: these are the databases of volumes and images. */
const otherDisks = /^(disks|images$)/;

const isReserved = (name: string) => componentName.test(name) || otherHosts.includes(name) || otherDisks.test(name);

/** A URL parser reads a name such as "1" as an IP address. */
function isHostName(name: string): boolean {
  const url = `http://${name}`;
  return isDns1123Subdomain(name).length === 0 && URL.canParse(url) && new URL(url).hostname === name;
}

/** `node` has the fields that were read so far. */
export function readHollowFields(fields: Fields, node: NodeConfig, path: string, errors: string[]): void {
  const given = ['name', 'capacity'].filter((key) => fields[key] !== undefined);
  if (node.role !== 'worker' || node.runtime !== 'hollow') {
    for (const key of given) errors.push(`${path}.${key}: Forbidden: may only be set on a worker with runtime: hollow`);
    return;
  }
  if (given.includes('name')) node.name = readName(fields['name'], `${path}.name`, errors);
  if (!given.includes('capacity')) return;
  node.capacity = readCapacity(fields['capacity'], `${path}.capacity`, errors);
  if (node.memory) errors.push(`${path}.capacity: Forbidden: may not be set together with resources.memory`);
}

function readName(name: unknown, path: string, errors: string[]): string {
  if (typeof name !== 'string' || !isHostName(name))
    errors.push(`${path}: Invalid value: ${show(name)}: must be a lower case host name`);
  else if (name.length > maxNameLength) errors.push(`${path}: Too long: may not be more than ${maxNameLength} bytes`);
  else if (isReserved(name))
    errors.push(`${path}: Invalid value: ${show(name)}: is reserved for another part of the cluster`);
  return String(name);
}

function readCapacity(value: unknown, path: string, errors: string[]): NonNullable<NodeConfig['capacity']> {
  const { cpu, memoryBytes, pods } = object(value, path, Object.keys(maxCapacity), errors);
  const isCpuValid = typeof cpu === 'number' && cpu >= 0 && cpu <= maxCapacity.cpu;
  if (!isCpuValid)
    errors.push(`${path}.cpu: Invalid value: ${show(cpu)}: must be a number between 0 and ${maxCapacity.cpu}`);
  return {
    cpu: isCpuValid ? cpu : 0,
    memoryBytes: whole(memoryBytes, `${path}.memoryBytes`, 0, maxCapacity.memoryBytes, errors),
    pods: whole(pods, `${path}.pods`, 0, maxCapacity.pods, errors),
  };
}

/** A given name may also collide with a rack's, or with one that another node gets from its position. */
export function checkNodeNames(config: ClusterConfig, errors: string[]): void {
  if (!config.nodes.some(({ name }) => name !== undefined)) return;
  const taken = new Set(config.racks?.map(({ name }) => name));
  for (const { name } of allNodes(config)) {
    if (taken.has(name)) errors.push(`nodes: Duplicate value: ${show(name)}`);
    taken.add(name);
  }
}
