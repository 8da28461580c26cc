// Describes the effect of a fault of a rack or of the router between racks.

import type { RouterFaults } from '../../network/underlay.ts';

/** Flannel's default. */
export const vxlanPort = 8472;

export const rackImpact = {
  off: 'Its nodes share one power supply, so they all stopped at once.',
  cut: 'Its nodes still reach each other, but nothing outside the rack.',
};

export interface RouterImpact {
  field: keyof RouterFaults;
  title: string;
  sentence: string;
}

export function routerImpacts({ blockedUdpPorts: ports, mtu }: RouterFaults): RouterImpact[] {
  const impacts: RouterImpact[] = [];
  if (ports) {
    impacts.push({
      field: 'blockedUdpPorts',
      title: `The router blocks UDP ${ports.join(', ')}`,
      sentence: ports.includes(vxlanPort)
        ? 'VXLAN packets are dropped, so pods in different racks cannot reach each other. The nodes still can, and stay Ready.'
        : 'Other traffic between racks is unaffected.',
    });
  }
  if (mtu) {
    impacts.push({
      field: 'mtu',
      title: `The router’s MTU is ${mtu}`,
      sentence:
        'It drops larger packets without an ICMP error, so between racks small transfers work and large ones hang.',
    });
  }
  return impacts;
}
