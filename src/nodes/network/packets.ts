// Decodes the headers of captured TCP and UDP packets over IPv4, and of VXLAN around them.

export interface Packet {
  protocol: 'TCP' | 'UDP';
  /** "10.244.1.5:41234". */
  source: string;
  destination: string;
  /** The IP header's identification, which routing and NAT preserve. */
  id: number;
  /** The length of the IP packet, in bytes. */
  length: number;
  /** The TCP flags; 0 for UDP. */
  flags: number;
}

export interface DecodedFrame {
  /** The inner packet, if the frame is VXLAN. */
  packet: Packet;
  outer?: Packet & { vni: number };
  /** The frame is an ICMP error, and `packet` is the one that it quotes. */
  quoted?: true;
}

export const tcpFlags = { FIN: 1, SYN: 2, RST: 4, PSH: 8, ACK: 16 };

export const ipOf = (address: string): string => address.split(':')[0] as string;
export const portOf = (address: string): number => Number(address.split(':')[1]);

/** The same for both directions of a connection. */
export const flowOf = ({ protocol, source, destination }: Packet): string =>
  [protocol, source, destination].sort().join(' ');

export const ethernetHeaderLength = 14;
const minIpHeaderLength = 20;
/** An ICMP header has the same length. */
const udpHeaderLength = 8;
const vxlanHeaderLength = 8;
const ipOffsets = { length: 2, id: 4, fragment: 6, protocol: 9, source: 12, destination: 16 };
const tcpFlagsOffset = 13;
const fragmentOffsetMask = 0x1fff;
const protocols = { icmp: 1, tcp: 6, udp: 17 };
/** Destination Unreachable and Time Exceeded. */
const icmpErrors = [3, 11];
const vxlanFlags = 0x0800_0000;
const etherTypeOffset = 12;
/** The low four bits of an IP header's first byte are its length, in words of 4 bytes. */
const headerWordsMask = 0x0f;

/** Undefined for other protocols, and for fragments after the first. */
export function decodeFrame(frame: Uint8Array): DecodedFrame | undefined {
  const isIpv4 = frame[etherTypeOffset] === 0x08 && frame[etherTypeOffset + 1] === 0x00;
  return isIpv4 ? decodeIp(frame.subarray(ethernetHeaderLength)) : undefined;
}

function decodeIp(bytes: Uint8Array): DecodedFrame | undefined {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const headerLength = ((bytes[0] ?? 0) & headerWordsMask) * 4;
  const payloadStart = headerLength + udpHeaderLength;
  if (headerLength < minIpHeaderLength || bytes.length < payloadStart) return undefined;
  if (view.getUint16(ipOffsets.fragment) & fragmentOffsetMask) return undefined;

  const payload = bytes.subarray(payloadStart);
  const protocol = bytes[ipOffsets.protocol];
  if (protocol === protocols.icmp) {
    const quote = icmpErrors.includes(view.getUint8(headerLength)) ? decodeIp(payload) : undefined;
    return quote && { packet: quote.packet, quoted: true };
  }
  const isTcp = protocol === protocols.tcp;
  if (!isTcp && protocol !== protocols.udp) return undefined;

  const address = (ip: number, port: number) => `${bytes.subarray(ip, ip + 4).join('.')}:${view.getUint16(port)}`;
  const packet: Packet = {
    protocol: isTcp ? 'TCP' : 'UDP',
    source: address(ipOffsets.source, headerLength),
    destination: address(ipOffsets.destination, headerLength + 2),
    id: view.getUint16(ipOffsets.id),
    length: view.getUint16(ipOffsets.length),
    flags: isTcp ? (bytes[headerLength + tcpFlagsOffset] ?? 0) : 0,
  };

  // VXLAN is recognized by its header, because its port is configurable.
  const isVxlan = !isTcp && payload.length > vxlanHeaderLength && view.getUint32(payloadStart) === vxlanFlags;
  const inner = isVxlan ? decodeFrame(payload.subarray(vxlanHeaderLength)) : undefined;
  if (!inner) return { packet };
  // The VNI is the upper 24 bits of the VXLAN header's second word.
  const vni = view.getUint32(payloadStart + 4) >>> 8;
  return { ...inner, outer: { ...packet, vni } };
}
