/** One phrase for each fault of the router between racks, with the router as its subject. */
export function describeRouterFaults(faults: { blockedUdpPorts?: number[]; mtu?: number }): string[] {
  const phrases: string[] = [];
  if (faults.blockedUdpPorts) phrases.push(`blocks UDP ${faults.blockedUdpPorts.join(', ')}`);
  if (faults.mtu) phrases.push(`drops packets over ${faults.mtu} bytes`);
  return phrases;
}
