// The router between racks. Like the switches, it is not a process: each node's end routes what that node sends.
//
// Invariant: it knows only the racks' subnets and the nodes' own addresses. It neither routes nor replies to pod
// addresses.

import {
  arpReply,
  at,
  forwarded,
  icmpError,
  isAddressedTo,
  localReply,
  payloadOffset,
  protocols,
  viewOf,
} from './router-frames.ts';
import { addressNumber, addressText, type Subnet, subnetOf } from './subnet.ts';
import type { Routing } from './switch.ts';
import type { RouterFaults, Underlay } from './underlay.ts';

/** What the router does with a frame. */
export interface RouterAction {
  /** Unset for ARP, and for packets to the router itself. */
  routing?: Routing;
  forward?: { to: string; frame: Uint8Array };
  /** A frame for the sender. */
  reply?: Uint8Array | undefined;
}

/** A node's default gateway, and the prefix length of its subnet. */
export interface Uplink {
  gateway: string;
  prefix: number;
}

type Rack = Subnet & { name: string; cutOff: boolean; gateway: number };

const etherTypes = { ipv4: 0x0800, arp: 0x0806 };
const minIpHeaderLength = 20;
const fragmentOffsetMask = 0x1fff;

export class Router {
  readonly #rackName: string;
  #racks: Rack[] = [];
  #own!: Rack;
  #hosts = new Map<number, string>();
  #neighbours = new Set<string>();
  #faults: RouterFaults = {};

  /** `rack` is that of this end's node. */
  constructor(rack: string, underlay: Underlay) {
    this.#rackName = rack;
    this.update(underlay);
  }

  update({ racks, hosts, faults }: Underlay): void {
    this.#racks = racks.map(({ name, subnet, cutOff }) => {
      const range = subnetOf(subnet);
      return { ...range, name, cutOff, gateway: range.first + 1 };
    });
    this.#own = this.#racks.find(({ name }) => name === this.#rackName) as Rack;
    this.#hosts = new Map(hosts.map(({ ip, name }) => [addressNumber(ip), name]));
    this.#neighbours = new Set(hosts.filter(({ rack }) => rack === this.#rackName).map(({ name }) => name));
    this.#faults = faults;
  }

  get uplink(): Uplink {
    return { gateway: addressText(this.#own.gateway), prefix: this.#own.prefix };
  }

  /** Whether a node is on this rack's switch. */
  sharesSwitch(node: string): boolean {
    return this.#neighbours.has(node);
  }

  /** Undefined if the frame does not concern the router. */
  handle(frame: Uint8Array): RouterAction | undefined {
    const view = viewOf(frame);
    const { gateway } = this.#own;
    const type = view.getUint16(at.type);
    const reply = type === etherTypes.arp && arpReply(frame, gateway);
    if (reply) return { reply };
    if (!isAddressedTo(view, gateway)) return undefined;
    const headerEnd = payloadOffset(frame);
    const hasIpHeader = headerEnd >= at.ip + minIpHeaderLength && headerEnd <= frame.length;
    // An empty action drops the frame.
    return type === etherTypes.ipv4 && hasIpHeader ? this.#route(frame, view) : {};
  }

  #route(frame: Uint8Array, view: DataView): RouterAction {
    const own = this.#own;
    const destination = view.getUint32(at.destination);
    const rack = this.#rackOf(destination);
    const routing = (verdict: Routing['verdict']): Routing => ({
      fromRack: own.name,
      ...(rack && { toRack: rack.name }),
      verdict,
    });
    const canReply = this.#rackOf(view.getUint32(at.source)) === own;
    const reject = (verdict: 'no-route' | 'no-host' | 'ttl-exceeded') => ({
      routing: routing(verdict),
      reply: canReply ? icmpError(frame, own.gateway, verdict) : undefined,
    });
    if (own.cutOff || rack?.cutOff) return { routing: routing('rack-cut-off') };
    const { mtu } = this.#faults;
    if (mtu && view.getUint16(at.length) > mtu) return { routing: { ...routing('mtu-exceeded'), mtu } };
    if (!rack) return reject('no-route');
    if (destination === rack.gateway) return { reply: canReply ? localReply(frame) : undefined };
    if (view.getUint8(at.ttl) <= 1) return reject('ttl-exceeded');
    if (this.#isBlocked(frame, view)) return { routing: routing('port-blocked') };
    const to = this.#hosts.get(destination);
    if (to === undefined) return reject('no-host');
    return { routing: routing('forwarded'), forward: { to, frame: forwarded(frame, rack.gateway) } };
  }

  #rackOf(address: number): Rack | undefined {
    return this.#racks.find(({ first, last }) => first <= address && address <= last);
  }

  /** Only the first fragment of a datagram has its port. */
  #isBlocked(frame: Uint8Array, view: DataView): boolean {
    const { blockedUdpPorts } = this.#faults;
    if (!blockedUdpPorts || frame[at.protocol] !== protocols.udp) return false;
    if (view.getUint16(at.fragment) & fragmentOffsetMask) return false;
    const destinationPortAt = payloadOffset(frame) + 2;
    return destinationPortAt + 2 <= frame.length && blockedUdpPorts.includes(view.getUint16(destinationPortAt));
  }
}
