// The frames that the router writes: ARP replies, forwarded IPv4 packets and ICMP messages (RFC 826, 1812, 792).

/** Offsets in an Ethernet frame. */
export const at = { type: 12, ip: 14, length: 16, fragment: 20, ttl: 22, protocol: 23, source: 26, destination: 30 };
const macAt = { destination: 0, source: 6, end: 12 };
const ipChecksumAt = 24;
const arpAt = { operation: 20, senderMac: 22, senderIp: 28, targetMac: 32, targetIp: 38, end: 42 };
/** These assume an IP header without options. */
const icmpAt = { type: 34, checksum: 36, rest: 38 };

export const protocols = { icmp: 1, udp: 17 };
const arpOperations = { request: 1, reply: 2 };
const macPrefix = 0x0242;
const ipv4EtherType = 0x0800;
const ipVersionAndHeaderLength = 0x45;
const initialTtl = 64;
const fragmentOffsetMask = 0x1fff;
const moreFragmentsFlag = 0x2000;
/** The low four bits of an IP header's first byte are its length, in words of 4 bytes. */
const headerWordsMask = 0x0f;

export const viewOf = (frame: Uint8Array) => new DataView(frame.buffer, frame.byteOffset, frame.length);

/** Where the transport header starts. */
export const payloadOffset = (frame: Uint8Array) => at.ip + ((frame[at.ip] ?? 0) & headerWordsMask) * 4;

/** Every interface's MAC address is 02:42 followed by its IP address, as `macAddress` sets it on nodes. */
function writeMac(view: DataView, offset: number, address: number): void {
  view.setUint16(offset, macPrefix);
  view.setUint32(offset + 2, address);
}

export const isAddressedTo = (view: DataView, address: number): boolean =>
  view.getUint16(0) === macPrefix && view.getUint32(2) === address;

/** Writes the Internet checksum of the bytes from `start` to `end` at `field`, which is among them. */
function writeChecksum(view: DataView, field: number, start: number, end: number): void {
  view.setUint16(field, 0);
  let sum = 0;
  for (let i = start; i < end; i += 2) {
    const isWholeWord = i + 1 < end;
    sum += isWholeWord ? view.getUint16(i) : view.getUint8(i) << 8;
  }
  while (sum > 0xffff) sum = (sum & 0xffff) + (sum >>> 16);
  view.setUint16(field, ~sum);
}

/** The reply to `frame`, if that is an ARP request for `gateway`. */
export function arpReply(frame: Uint8Array, gateway: number): Uint8Array | undefined {
  const request = viewOf(frame);
  if (frame.length < arpAt.end) return undefined;
  if (request.getUint16(arpAt.operation) !== arpOperations.request) return undefined;
  if (request.getUint32(arpAt.targetIp) !== gateway) return undefined;

  const reply = frame.slice(0, arpAt.end);
  const view = viewOf(reply);
  reply.copyWithin(macAt.destination, macAt.source, macAt.end);
  writeMac(view, macAt.source, gateway);
  view.setUint16(arpAt.operation, arpOperations.reply);
  // The sender's two addresses become the target's.
  reply.copyWithin(arpAt.targetMac, arpAt.senderMac, arpAt.targetMac);
  writeMac(view, arpAt.senderMac, gateway);
  view.setUint32(arpAt.senderIp, gateway);
  return reply;
}

/** The packet as it leaves the router's interface `gateway`: new MAC addresses and a lower TTL. */
export function forwarded(frame: Uint8Array, gateway: number): Uint8Array {
  const out = frame.slice();
  const view = viewOf(out);
  writeMac(view, macAt.destination, view.getUint32(at.destination));
  writeMac(view, macAt.source, gateway);
  view.setUint8(at.ttl, view.getUint8(at.ttl) - 1);
  writeChecksum(view, ipChecksumAt, at.ip, payloadOffset(out));
  return out;
}

/** An ICMP message from `source` to the sender of `frame`. `rest` follows the checksum. */
function icmpReply(frame: Uint8Array, source: number, type: number, code: number, rest: ArrayLike<number>) {
  const reply = new Uint8Array(icmpAt.rest + rest.length);
  const view = viewOf(reply);
  reply.set(frame.subarray(macAt.source, macAt.end), macAt.destination);
  reply.set(frame.subarray(macAt.destination, macAt.source), macAt.source);
  view.setUint16(at.type, ipv4EtherType);

  view.setUint8(at.ip, ipVersionAndHeaderLength);
  view.setUint16(at.length, reply.length - at.ip);
  view.setUint8(at.ttl, initialTtl);
  view.setUint8(at.protocol, protocols.icmp);
  view.setUint32(at.source, source);
  view.setUint32(at.destination, viewOf(frame).getUint32(at.source));
  writeChecksum(view, ipChecksumAt, at.ip, icmpAt.type);

  reply.set([type, code], icmpAt.type);
  reply.set(rest, icmpAt.rest);
  writeChecksum(view, icmpAt.checksum, icmpAt.type, reply.length);
  return reply;
}

const echoReply = 0;
const echoRequest = 8;
const icmpErrors = {
  'no-route': { type: 3, code: 0 },
  'no-host': { type: 3, code: 1 },
  'no-port': { type: 3, code: 3 },
  'ttl-exceeded': { type: 11, code: 0 },
};
const icmpTypeOf = (frame: Uint8Array) =>
  frame[at.protocol] === protocols.icmp ? frame[payloadOffset(frame)] : undefined;

/** Quotes the packet's header and 8 bytes. No error is sent about a later fragment or about another ICMP error. */
export function icmpError(frame: Uint8Array, source: number, error: keyof typeof icmpErrors): Uint8Array | undefined {
  const isLaterFragment = (viewOf(frame).getUint16(at.fragment) & fragmentOffsetMask) !== 0;
  const icmpType = icmpTypeOf(frame);
  const isIcmpError = icmpType !== undefined && icmpType !== echoReply && icmpType !== echoRequest;
  if (isLaterFragment || isIcmpError) return undefined;

  const { type, code } = icmpErrors[error];
  const unusedField = [0, 0, 0, 0];
  const quoted = frame.subarray(at.ip, payloadOffset(frame) + 8);
  return icmpReply(frame, source, type, code, [...unusedField, ...quoted]);
}

/** The response to a packet for the router itself, which serves only ping and does not reassemble fragments. */
export function localReply(frame: Uint8Array): Uint8Array | undefined {
  const view = viewOf(frame);
  const address = view.getUint32(at.destination);
  if (view.getUint16(at.fragment) & (moreFragmentsFlag | fragmentOffsetMask)) return undefined;
  if (icmpTypeOf(frame) !== echoRequest) return icmpError(frame, address, 'no-port');
  const afterChecksum = frame.subarray(payloadOffset(frame) + 4, at.ip + view.getUint16(at.length));
  return icmpReply(frame, address, echoReply, 0, afterChecksum);
}
