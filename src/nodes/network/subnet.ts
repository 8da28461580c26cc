// IPv4 addresses and subnets as numbers. The input must be valid.

export const addressNumber = (address: string): number =>
  address.split('.').reduce((sum, part) => sum * 256 + Number(part), 0);

export const addressText = (address: number): string =>
  [24, 16, 8, 0].map((shift) => (address >>> shift) & 255).join('.');

export interface Subnet {
  /** The network address. */
  first: number;
  /** The broadcast address. */
  last: number;
  prefix: number;
}

export function subnetOf(cidr: string): Subnet {
  const [address = '', prefix] = cidr.split('/');
  const size = 2 ** (32 - Number(prefix));
  const first = Math.floor(addressNumber(address) / size) * size;
  return { first, last: first + size - 1, prefix: Number(prefix) };
}

/** The router's address in a rack's subnet. */
export const gatewayOf = (cidr: string): string => addressText(subnetOf(cidr).first + 1);
