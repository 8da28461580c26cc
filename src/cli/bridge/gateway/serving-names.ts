// The names and IP addresses that the API server's certificate must cover for a --bind-address.

import { isIP } from 'node:net';
import { hostname, type NetworkInterfaceInfo, networkInterfaces } from 'node:os';

export interface ServingNames {
  names: string[];
  addresses: string[];
  /** The host part of the URL in a local kubeconfig. */
  host: string;
}

const ownNames = [
  'kubernetes',
  'kubernetes.default',
  'kubernetes.default.svc',
  'kubernetes.default.svc.cluster.local',
  'localhost',
];
/** A machine's network interfaces and host name. Default: this machine's. */
type Machine = [interfaces?: Record<string, NetworkInterfaceInfo[] | undefined>, name?: string];

const kubernetesServiceIp = '10.96.0.1';
const wildcardAddresses = new Set(['0.0.0.0', '::']);

/** The names and IP addresses of a server on `bindAddress`. For 0.0.0.0 or ::, all those of this machine. */
export function hostNamesFor(
  bindAddress: string,
  ...[interfaces = networkInterfaces(), name = hostname()]: Machine
): Pick<ServingNames, 'names' | 'addresses'> {
  if (wildcardAddresses.has(bindAddress)) {
    const all = Object.values(interfaces).flatMap((each) => each ?? []);
    // Skips IPv6 link-local addresses, which are valid on one link only.
    const addresses = all.map(({ address }) => address).filter((address) => !/^fe80:/i.test(address));
    return { names: [name], addresses };
  }
  return isIP(bindAddress) ? { names: [], addresses: [bindAddress] } : { names: [bindAddress], addresses: [] };
}

function urlHostOf(bindAddress: string): string {
  if (wildcardAddresses.has(bindAddress)) return '127.0.0.1';
  return isIP(bindAddress) === 6 ? `[${bindAddress}]` : bindAddress;
}

export function servingNames(bindAddress: string, ...machine: Machine): ServingNames {
  const { names, addresses } = hostNamesFor(bindAddress, ...machine);
  return {
    names: [...new Set([...ownNames, ...names])],
    addresses: [...new Set(['127.0.0.1', kubernetesServiceIp, ...addresses])],
    host: urlHostOf(bindAddress),
  };
}
