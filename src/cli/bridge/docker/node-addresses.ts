// Names and pod CIDRs of Docker nodes, derived from their position on the command line.

export const dockerNodeName = (index: number) => `docker-${index + 1}`;

/** Allocated from the end of the cluster CIDR, because other nodes get theirs from the start. */
export function nodeAddresses(index: number): { podCidr: string; nodeIp: string } {
  const network = `10.244.${255 - index}`;
  return { podCidr: `${network}.0/24`, nodeIp: `${network}.2` };
}
