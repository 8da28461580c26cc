// The physical network of a cluster with racks, as each node's end of the router needs to know it.

export interface RouterFaults {
  /** UDP packets to these ports are dropped. */
  blockedUdpPorts?: number[];
  /** Larger IP packets are dropped, without an ICMP error. */
  mtu?: number;
}

export interface Underlay {
  racks: { name: string; subnet: string; cutOff: boolean }[];
  /** The nodes that are powered on. */
  hosts: { name: string; rack: string; ip: string }[];
  faults: RouterFaults;
}

const maxBlockedPorts = 16;
const minMtu = 576;
const ethernetMtu = 1500;

const isIntegerBetween = (value: unknown, min: number, max: number) =>
  Number.isInteger(value) && (value as number) >= min && (value as number) <= max;

/** Returns a copy without the settings that have no effect. Throws an error that names an invalid field. */
export function readRouterFaults(value: unknown): RouterFaults {
  if (typeof value !== 'object' || value === null) throw new Error('router faults must be an object');
  const { blockedUdpPorts: ports = [], mtu = ethernetMtu, ...others } = value as RouterFaults;
  const [unknown] = Object.keys(others);
  if (unknown) throw new Error(`unknown router fault "${unknown}": choose from blockedUdpPorts, mtu`);
  if (
    !Array.isArray(ports) ||
    ports.length > maxBlockedPorts ||
    !ports.every((port) => isIntegerBetween(port, 1, 65_535))
  )
    throw new Error(`blockedUdpPorts: must be a list of at most ${maxBlockedPorts} ports between 1 and 65535`);
  if (!isIntegerBetween(mtu, minMtu, ethernetMtu))
    throw new Error(`mtu: must be a whole number between ${minMtu} and ${ethernetMtu}`);
  return { ...(ports.length > 0 && { blockedUdpPorts: [...new Set(ports)] }), ...(mtu < ethernetMtu && { mtu }) };
}
