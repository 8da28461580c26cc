// The frames that the router writes: ARP replies, forwarded IPv4 packets and ICMP messages (RFC 826, 1812, 792).

/** Offsets in an Ethernet frame. */
export const at = { type: 12, ip: 14, length: 16, fragment: 20, ttl: 22, protocol: 23, source: 26, destination: 30 };
export const protocols = { icmp: 1, udp: 17 };

export const viewOf = (frame: Uint8Array) => new DataView(frame.buffer, frame.byteOffset, frame.length);

/** Where the transport header starts. */
export const payloadOffset = (frame: Uint8Array) => at.ip + ((frame[at.ip] ?? 0) & 15) * 4;

/** Every card's MAC address is 02:42 and its IP address, as `macAddress` sets it on nodes. */
function writeMac(view: DataView, offset: number, address: number): void {
  view.setUint16(offset, 0x0242);
  view.setUint32(offset + 2, address);
}

export const isAddressedTo = (view: DataView, address: number): boolean =>
  view.getUint16(0) === 0x0242 && view.getUint32(2) === address;

/** Writes the Internet checksum of the bytes from `start` to `end` at `field`, which is among them. */
function writeChecksum(view: DataView, field: number, start: number, end: number): void {
  view.setUint16(field, 0);
  let sum = 0;
  for (let i = start; i < end; i += 2) sum += i + 1 < end ? view.getUint16(i) : view.getUint8(i) << 8;
  while (sum > 0xffff) sum = (sum & 0xffff) + (sum >>> 16);
  view.setUint16(field, ~sum);
}

/** The reply to `frame`, if that is an ARP request for `gateway`. */
export function arpReply(frame: Uint8Array, gateway: number): Uint8Array | undefined {
  const request = viewOf(frame);
  if (frame.length < 42 || request.getUint16(20) !== 1 || request.getUint32(38) !== gateway) return undefined;
  const reply = frame.slice(0, 42);
  const view = viewOf(reply);
  reply.copyWithin(0, 6, 12);
  writeMac(view, 6, gateway);
  view.setUint16(20, 2);
  reply.copyWithin(32, 22, 32);
  writeMac(view, 22, gateway);
  view.setUint32(28, gateway);
  return reply;
}

/** The packet as it leaves the router's interface `gateway`: new MAC addresses and a lower TTL. */
export function forwarded(frame: Uint8Array, gateway: number): Uint8Array {
  const out = frame.slice();
  const view = viewOf(out);
  writeMac(view, 0, view.getUint32(at.destination));
  writeMac(view, 6, gateway);
  view.setUint8(at.ttl, view.getUint8(at.ttl) - 1);
  writeChecksum(view, at.protocol + 1, at.ip, payloadOffset(out));
  return out;
}

/** An ICMP message from `source` to the sender of `frame`. `rest` follows the checksum. */
function icmpReply(frame: Uint8Array, source: number, type: number, code: number, rest: ArrayLike<number>) {
  const reply = new Uint8Array(38 + rest.length);
  const view = viewOf(reply);
  reply.set(frame.subarray(6, 12));
  reply.set(frame.subarray(0, 6), 6);
  reply.set([0x08, 0x00, 0x45], at.type);
  view.setUint16(at.length, reply.length - at.ip);
  reply.set([64, protocols.icmp], at.ttl);
  view.setUint32(at.source, source);
  view.setUint32(at.destination, viewOf(frame).getUint32(at.source));
  writeChecksum(view, at.protocol + 1, at.ip, 34);
  reply.set([type, code], 34);
  reply.set(rest, 38);
  writeChecksum(view, 36, 34, reply.length);
  return reply;
}

const echoRequest = 8;
const icmpErrors = { 'no-route': [3, 0], 'no-host': [3, 1], 'no-port': [3, 3], 'ttl-exceeded': [11, 0] } as const;
const icmpTypeOf = (frame: Uint8Array) =>
  frame[at.protocol] === protocols.icmp ? frame[payloadOffset(frame)] : undefined;

/** Quotes the packet's header and 8 bytes. No error is sent about a later fragment or about another ICMP error. */
export function icmpError(frame: Uint8Array, source: number, error: keyof typeof icmpErrors): Uint8Array | undefined {
  const isLaterFragment = (viewOf(frame).getUint16(at.fragment) & 0x1fff) !== 0;
  if (isLaterFragment || ![undefined, 0, echoRequest].includes(icmpTypeOf(frame))) return undefined;
  const [type, code] = icmpErrors[error];
  return icmpReply(frame, source, type, code, [0, 0, 0, 0, ...frame.subarray(at.ip, payloadOffset(frame) + 8)]);
}

/** The response to a packet for the router itself, which serves only ping and does not reassemble fragments. */
export function localReply(frame: Uint8Array): Uint8Array | undefined {
  const view = viewOf(frame);
  const address = view.getUint32(at.destination);
  if (view.getUint16(at.fragment) & 0x3fff) return undefined;
  if (icmpTypeOf(frame) !== echoRequest) return icmpError(frame, address, 'no-port');
  return icmpReply(frame, address, 0, 0, frame.subarray(payloadOffset(frame) + 4, at.ip + view.getUint16(at.length)));
}
