// The hops of one packet between two nodes, from the frames at their switch ports.

import { ipOf, type Packet, portOf } from '../../nodes/network/packets.ts';
import type { Routing } from '../../nodes/network/switch.ts';
import { type Evidence, type Finding, type Frame, headerOf, missing } from './evidence.ts';
import { references } from './names.ts';
import type { Traversal } from './nftrace.ts';

interface WireSegment {
  hops: Finding[];
  /** The packet on the next node. Unset if it was lost. */
  next?: Traversal | undefined;
}

const headersOf = ({ packet, outer }: Frame) => ({
  packet: headerOf(packet),
  ...(outer && { outer: { ...headerOf(outer), vni: outer.vni } }),
});

/** The word after a keyword in a line that `ip` or `bridge` printed. */
const valueAfter = (keyword: string, line = '') => new RegExp(` ${keyword} (\\S+)`).exec(line)?.[1];

/** The entries that lead from a route to the next hop's MAC address and, on a VXLAN device, to the remote node. */
function nextHopOf(evidence: Evidence, node: string, device: string, destination: string) {
  const ip = valueAfter('via', evidence.route(node, destination)) ?? ipOf(destination);
  const neighbour = evidence.neighbour(node, ip, device);
  const forwarding = evidence.neighbour(node, valueAfter('lladdr', neighbour), device);
  const rules = [neighbour, forwarding].filter((entry) => entry !== undefined);
  return { ip, remote: valueAfter('dst', forwarding), rules };
}

/** The kernel handed the packet to a device, but no frame left the node. */
function unsentHops(evidence: Evidence, node: string, device: string, packet: Packet): Finding[] {
  const { names } = evidence;
  const { ip, remote, rules } = nextHopOf(evidence, node, device, packet.destination);
  const common = { node, packet: headerOf(packet), rules };
  const tunnel: Finding = {
    ...common,
    kind: 'encapsulate',
    label: device,
    description: `${device} wraps the packet in a UDP datagram for ${remote}.`,
  };
  const address = remote ?? ip;
  const link = remote ? 'eth0' : device;
  const entry = evidence.neighbour(node, address, link);
  const isUnresolved = entry !== undefined && /(FAILED|INCOMPLETE)$/.test(entry);
  const usesArp = /^(eth|cni)/.test(link);
  if (!isUnresolved || !usesArp) {
    const description = `The packet was handed to ${device}, but no frame left ${node}. Check the device, its neighbour and forwarding entries, and the node's firewall.`;
    return [{ ...common, kind: remote ? 'encapsulate' : 'route', label: 'Not sent', description, ...missing }];
  }

  const isLocal = link !== 'eth0';
  const owner = isLocal ? undefined : names.node(address);
  const unanswered: Finding = {
    kind: isLocal ? 'bridge' : 'switch',
    ...(isLocal ? { node } : rackOf(names.rack(node))),
    label: 'No ARP reply',
    description: `${node} sent ARP requests for ${address} on ${link}. Nothing replied, so the packet was never sent.`,
    packet: headerOf(packet),
    rules: [entry],
    objects: references('Node', owner),
    ...(entry.endsWith('FAILED') ? { failure: 'dropped' } : missing),
  };
  return remote ? [tunnel, unanswered] : [unanswered];
}

const rackOf = (rack: string | undefined) => (rack ? { rack } : {});

function routerHop(frame: Frame, { verdict, fromRack, toRack, mtu }: Routing): Finding {
  const { destination, length } = frame.outer ?? frame.packet;
  const ip = ipOf(destination);
  const port = portOf(destination);
  const field = frame.outer ? 'outer destination' : 'destination';
  const overlayNote = frame.outer ? ', which carries the VXLAN overlay' : '';
  const texts: Record<Routing['verdict'], { label: string; description: string }> = {
    forwarded: {
      label: `${fromRack} to ${toRack}`,
      description: `The router forwards the packet by its ${field} ${ip}, which is in the subnet of ${toRack}.`,
    },
    'no-route': {
      label: 'No route',
      description: `The router knows only the racks' subnets, and has no route to ${ip}.`,
    },
    'no-host': {
      label: 'Host unreachable',
      description: `The router cannot reach ${ip}: no running node in ${toRack} has this address.`,
    },
    'ttl-exceeded': { label: 'TTL exceeded', description: "The packet's TTL reached zero at the router." },
    'port-blocked': {
      label: `UDP ${port} blocked`,
      description: `The router drops UDP packets to port ${port}${overlayNote}.`,
    },
    'mtu-exceeded': {
      label: `MTU ${mtu} exceeded`,
      description: `The router drops a packet of ${length} bytes, because its MTU is ${mtu}. It sends no ICMP error, so the sender never learns why.`,
    },
    'rack-cut-off': {
      label: 'Uplink down',
      description: `The link between ${fromRack} and ${toRack ?? 'the router'} is down.`,
    },
  };
  const { label, description } = texts[verdict];
  return {
    kind: 'router',
    label,
    description,
    ...headersOf(frame),
    ...(verdict !== 'forwarded' && { failure: 'dropped' }),
  };
}

/** Follows a packet that `node` sent through `device`. */
export function crossWire(evidence: Evidence, node: string, device: string, packet: Packet): WireSegment {
  if (device === 'lo') return { hops: [], next: evidence.arrivalOf(node, packet) };
  const frame = evidence.sentFrame(node, packet);
  if (!frame) return { hops: unsentHops(evidence, node, device, packet) };

  const { names } = evidence;
  const { outer, routing } = frame;
  const headers = headersOf(frame);
  const received = evidence.receivedFrames(frame).map((each) => each.node);
  const next = received.map((each) => evidence.arrivalOf(each, frame.packet)).find(Boolean);
  const nextHop = nextHopOf(evidence, node, device, packet.destination);
  const addressee = names.node(outer?.destination ?? (routing ? packet.destination : nextHop.ip));
  const receiver = next?.node ?? addressee?.metadata.name ?? frame.to[0] ?? nextHop.ip;
  const switchHop = (rack: string | undefined, from: string, to: string): Finding => ({
    kind: 'switch',
    ...rackOf(rack),
    label: `${from} to ${to}`,
    description: `The switch forwards the frame from ${from} to ${to} by its MAC address.`,
    ...headers,
  });

  const hops: Finding[] = [];
  if (outer) {
    hops.push({
      kind: 'encapsulate',
      node,
      label: device,
      description: `${device} wraps the frame in a VXLAN header and a UDP datagram from ${ipOf(outer.source)} to ${outer.destination}, which adds ${outer.length - frame.packet.length} bytes.`,
      ...headers,
      rules: nextHop.rules,
      objects: references('Node', addressee),
    });
  }
  if (routing) hops.push(switchHop(routing.fromRack, node, 'the router'), routerHop(frame, routing));
  if (hops.at(-1)?.failure) return { hops };

  const lastSwitch = switchHop(routing?.toRack ?? names.rack(node), routing ? 'the router' : node, receiver);
  if (!received.includes(receiver)) {
    const cause = evidence.outage(node, receiver);
    const lost: Partial<Finding> = cause
      ? {
          label: `${receiver} unreachable`,
          description: `The frame for ${receiver} left ${node} and never arrived: ${cause}.`,
          failure: 'dropped',
        }
      : { description: `The frame for ${receiver} left ${node}, and was not seen to arrive.`, failure: 'timed-out' };
    return { hops: [...hops, { ...lastSwitch, ...lost, objects: references('Node', addressee) }] };
  }
  hops.push(lastSwitch);

  if (!next) {
    const description = outer
      ? `${receiver} received the VXLAN datagram, but no packet came out of it. Check its VXLAN device and its firewall.`
      : `${receiver} received the frame, but its IP stack did not accept it.`;
    const kind = outer ? 'decapsulate' : 'route';
    return {
      hops: [...hops, { kind, node: receiver, label: 'Not accepted', description, ...headers, ...missing }],
    };
  }
  if (outer) {
    hops.push({
      kind: 'decapsulate',
      node: receiver,
      label: next.first.iif ?? device,
      description: `${next.first.iif} receives the datagram at UDP port ${portOf(outer.destination)} and removes the outer headers. The inner packet is unchanged.`,
      ...headers,
    });
  }
  return { hops, next };
}
