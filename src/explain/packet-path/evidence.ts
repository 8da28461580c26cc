// The observations of all nodes, indexed for following packets.

import { type DecodedFrame, decodeFrame, ipOf, type Packet, portOf, tcpFlags } from '../../nodes/network/packets.ts';
import type { CapturedFrame, NodeObservations } from '../../nodes/v86/capture/protocol.ts';
import type { Hop, PacketHeader } from './model.ts';
import type { Names } from './names.ts';
import { parseTraversals, type Traversal } from './nftrace.ts';

/** A hop before it is given its phase and rack. */
export type Finding = Omit<Hop, 'phase'>;

/** A drop that is inferred from a missing record. The packet may only be late, so a later reading must confirm it. */
export const missing = { failure: 'dropped', inferred: true } as const;

/** Why no frame can get from one node to another, if that is known: "its link is cut". */
export type Outage = (from: string, to: string) => string | undefined;

export type Frame = CapturedFrame & DecodedFrame & { node: string };

export function headerOf({ protocol, source, destination, length, flags }: Packet): PacketHeader {
  const names = Object.entries(tcpFlags)
    .filter(([, bit]) => flags & bit)
    .map(([name]) => name);
  return { protocol, source, destination, length, ...(names.length > 0 && { flags: names.join(', ') }) };
}

const controlFlags = tcpFlags.SYN | tcpFlags.RST;

/** No TCP segment without data is longer than this many bytes. */
const maxEmptySegmentLength = 100;

export const hasData = ({ protocol, flags, length }: Packet): boolean =>
  protocol === 'UDP' || (flags & tcpFlags.PSH) !== 0 || length > maxEmptySegmentLength;

const sameAddresses = (a: Packet, b: Packet) =>
  a.protocol === b.protocol && a.source === b.source && a.destination === b.destination;

export const reversed = (packet: Packet): Packet => ({
  ...packet,
  source: packet.destination,
  destination: packet.source,
});

/** Finds a packet at another point. Segmentation changes its length, and a node traces only the first of equal ones. */
function findPacket<T>(items: readonly T[], packetOf: (item: T) => Packet, wanted: Packet): T | undefined {
  const similar = items.filter((item) => {
    const packet = packetOf(item);
    const sameControlFlags = (packet.flags & controlFlags) === (wanted.flags & controlFlags);
    return sameAddresses(packet, wanted) && sameControlFlags;
  });
  return (
    similar.find((item) => packetOf(item).id === wanted.id) ??
    similar.find((item) => hasData(packetOf(item)) === hasData(wanted))
  );
}

export class Evidence {
  readonly names: Names;
  readonly frames: Frame[];
  readonly outage: Outage;
  readonly #nodes: Readonly<Record<string, NodeObservations>>;
  readonly #traversals: Traversal[];

  constructor(nodes: Readonly<Record<string, NodeObservations>>, table: string, names: Names, outage: Outage) {
    this.names = names;
    this.outage = outage;
    this.#nodes = nodes;
    const entries = Object.entries(nodes);
    this.#traversals = entries.flatMap(([node, { trace }]) => parseTraversals(node, trace, table));
    this.frames = entries.flatMap(([node, { frames }]) =>
      frames.flatMap((frame) => {
        const decoded = decodeFrame(frame.bytes);
        return decoded ? [{ ...frame, ...decoded, node }] : [];
      }),
    );
  }

  /** The traversals of a node, in the order in which they began. */
  traversalsOn(node: string): Traversal[] {
    return this.#traversals.filter((traversal) => traversal.node === node);
  }

  /** The traversals that began on a node with this packet's addresses. */
  sentLike(node: string, packet: Packet): Traversal[] {
    return this.traversalsOn(node).filter(({ first }) => sameAddresses(first.packet, packet) && first.iif !== 'lo');
  }

  arrivalOf(node: string, packet: Packet): Traversal | undefined {
    const received = this.traversalsOn(node).filter(({ first }) => first.iif);
    return findPacket(received, ({ first }) => first.packet, packet);
  }

  sentFrame(node: string, packet: Packet): Frame | undefined {
    const sent = this.frames.filter((frame) => frame.sent && frame.node === node && !frame.quoted);
    return findPacket(sent, (frame) => frame.packet, packet);
  }

  /** The same frame at the nodes that it went to. */
  receivedFrames({ packet, to }: Frame): Frame[] {
    return this.frames.filter(
      (frame) =>
        !frame.sent && to.includes(frame.node) && sameAddresses(frame.packet, packet) && frame.packet.id === packet.id,
    );
  }

  route(node: string, address: string): string | undefined {
    return this.#nodes[node]?.routes[ipOf(address)];
  }

  /** The entry of `ip neigh` for an IP address, or of `bridge fdb` for a MAC address. */
  neighbour(node: string, key: string | undefined, device: string): string | undefined {
    return this.#nodes[node]?.neighbours.find((line) => line.startsWith(`${key} dev ${device} `));
  }

  /** The conntrack entry that has this packet's addresses in either direction, from its protocol on. */
  conntrack(node: string, { source, destination }: Packet): string[] {
    const tuple = `src=${ipOf(source)} dst=${ipOf(destination)} sport=${portOf(source)} dport=${portOf(destination)} `;
    const entry = this.#nodes[node]?.conntrack.find((line) => line.includes(tuple));
    return entry ? [formatConntrack(entry)] : [];
  }
}

const addressFamily = /^ipv4 +2 /;
const referenceCount = / use=\d+$/;

export function formatConntrack(entry: string): string {
  const fields = entry.replace(addressFamily, '').replace(referenceCount, '').replace(/ +/g, ' ');
  return `conntrack: ${fields}`;
}
