/** Where a hollow node receives pod traffic from other nodes. The port is VXLAN's. */
export const tunnelHost = (node: string) => `${node}:4789`;
