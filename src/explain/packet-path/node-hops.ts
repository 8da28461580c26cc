// The hops of one packet within one node, in the kernel's order: bridge, DNAT, routing, filters, SNAT, bridge.

import { ipOf, type Packet } from '../../nodes/network/packets.ts';
import { type Evidence, type Finding, headerOf, missing } from './evidence.ts';
import { references } from './names.ts';
import type { Step, Traversal } from './nftrace.ts';
import { filterHop, policyHops, rewriteOf } from './rule-hops.ts';

const unusableRoute = /^(blackhole|unreachable|prohibit) /;
const routeGateway = / via (?<ip>\S+)/;

interface NodeSegment {
  hops: Finding[];
  /** Where the packet went: into a pod, to a process of the node, or out through a device. Unset if it was lost. */
  exit?: { to: 'pod' | 'process' | 'proxy' } | { to: 'device'; device: string };
}

function vethHop(
  { names }: Evidence,
  node: string,
  device: string,
  packet: Packet,
  end: 'source' | 'destination',
): Finding {
  const pod = names.describePod(packet[end]);
  return {
    kind: 'veth',
    node,
    label: device,
    description:
      end === 'source'
        ? `The packet leaves ${pod} through its eth0 and appears at ${device}, the node's end of the veth pair.`
        : `The packet enters ${device} and appears at eth0 of ${pod}, the other end of the veth pair.`,
    packet: headerOf(packet),
    objects: references('Pod', names.pod(packet[end])),
  };
}

function routeHop(evidence: Evidence, node: string, { packet, oif }: Step): Finding {
  const route = evidence.route(node, packet.destination);
  const via = routeGateway.exec(route ?? '')?.groups?.ip;
  const ip = ipOf(packet.destination);
  const matched = route ? `matches the route ${route.split(' ')[0]}, which sends it` : 'is sent';
  const nextHop = via ? ` to the next hop ${via}` : '';
  return {
    kind: 'route',
    node,
    label: via ? `via ${via} dev ${oif}` : `dev ${oif}`,
    description: `The packet for ${ip} ${matched} out of ${oif}${nextHop}.`,
    packet: headerOf(packet),
    rules: route ? [route] : [],
    objects: references('Node', route?.startsWith('default') ? undefined : evidence.names.node(via ?? ip)),
  };
}

/** The packet's trace ended without a verdict. */
function lostHop(evidence: Evidence, { node, last }: Traversal): Finding {
  const ip = ipOf(last.packet.destination);
  const route = evidence.route(node, ip);
  const hasRoute = route !== undefined && !unusableRoute.test(route);
  return {
    kind: 'route',
    node,
    label: hasRoute ? 'Not forwarded' : 'No route',
    description: hasRoute
      ? `${node} has a route to ${ip}, but did not forward the packet. Check net.ipv4.ip_forward and the MTU of its devices.`
      : `${node} has no usable route to ${ip}.`,
    packet: headerOf(last.packet),
    rules: route ? [route] : [],
    ...(hasRoute ? missing : { failure: 'dropped' }),
  };
}

export function crossNode(evidence: Evidence, traversal: Traversal): NodeSegment {
  const { node, steps, first, last } = traversal;
  const at = (point: string) => steps.findLast((step) => step.point === point);
  const bridgeIn = at('bridge-in');
  const bridgeOut = at('bridge-out');
  const sent = at('sent');
  const outgoing = steps.findLast(({ oif, point }) => oif && point !== 'bridge-out');
  // Only routing decrements the TTL.
  const isRouted = outgoing && (outgoing.ttl < first.ttl || first.point === 'created');
  const inputBridge = bridgeIn ? at('received')?.iif : undefined;
  const bridge = inputBridge ?? outgoing?.oif ?? 'cni0';
  const bridgeHop = (packet: Packet, description: string): Finding => ({
    kind: 'bridge',
    node,
    label: bridge,
    description,
    packet: headerOf(packet),
  });

  const hops: Finding[] = [];
  if (bridgeIn?.iif) {
    const action =
      bridgeOut && !isRouted
        ? 'switches the frame to another port, without routing'
        : "passes the packet to the node's IP stack";
    hops.push(
      vethHop(evidence, node, bridgeIn.iif, first.packet, 'source'),
      bridgeHop(first.packet, `The veth pair is a port of the bridge ${bridge}, which ${action}.`),
    );
  }

  const dnat = rewriteOf(evidence, traversal, 'destination');
  if (dnat) hops.push(dnat.hop);
  const filter = filterHop(evidence, traversal);
  // A route that a refused packet never took would only distract.
  if (isRouted && !filter) {
    const beforeSnat = { ...outgoing.packet, source: first.packet.source };
    hops.push(routeHop(evidence, node, { ...outgoing, packet: beforeSnat }));
  }
  hops.push(...policyHops(evidence, traversal));
  if (filter) hops.push(filter);
  if (hops.at(-1)?.failure) return { hops };
  const snat = rewriteOf(evidence, traversal, 'source');
  if (snat) hops.push(snat.hop);

  if (at('delivered')) return { hops, exit: { to: dnat?.redirected ? 'proxy' : 'process' } };
  if (bridgeOut?.oif) {
    if (isRouted) {
      const description = `The bridge ${bridge} forwards the frame to the port that has the destination's MAC address.`;
      hops.push(bridgeHop(last.packet, description));
    }
    return { hops: [...hops, vethHop(evidence, node, bridgeOut.oif, last.packet, 'destination')], exit: { to: 'pod' } };
  }
  return sent?.oif
    ? { hops, exit: { to: 'device', device: sent.oif } }
    : { hops: [...hops, lostHop(evidence, traversal)] };
}
