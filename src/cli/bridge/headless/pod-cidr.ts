// The cluster CIDR of a headless cluster. Each node gets a /24, and the first subnet stays unused.

/** The number of usable subnets in the larger range. */
export const maxNodes = 2 ** 15 - 1;

/** The larger range contains the smaller one, so nodes keep their pod CIDRs when a cluster grows. */
export const podCidrRange = (nodes: number) => (nodes < 256 ? '10.244.0.0/16' : '10.128.0.0/9');
