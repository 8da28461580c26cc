// Decodes the headers of captured TCP and UDP packets over IPv4, and of VXLAN around them.

export interface Packet {
  protocol: 'TCP' | 'UDP';
  /** "10.244.1.5:41234". */
  source: string;
  destination: string;
  /** The IP header's identification, which routing and NAT preserve. */
  id: number;
  /** Of the IP packet, in bytes. */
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
const icmpErrors = [3, 11];
const vxlanFlags = 0x0800_0000;

/** Undefined for other protocols, and for fragments after the first. */
export function decodeFrame(frame: Uint8Array): DecodedFrame | undefined {
  return frame[12] === 8 && frame[13] === 0 ? decodeIp(frame.subarray(ethernetHeaderLength)) : undefined;
}

function decodeIp(bytes: Uint8Array): DecodedFrame | undefined {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const start = ((bytes[0] ?? 0) & 15) * 4;
  if (start < 20 || bytes.length < start + 8 || view.getUint16(6) & 0x1fff) return undefined;
  const payload = bytes.subarray(start + 8);
  if (bytes[9] === 1) {
    const quote = icmpErrors.includes(view.getUint8(start)) ? decodeIp(payload) : undefined;
    return quote && { packet: quote.packet, quoted: true };
  }
  if (bytes[9] !== 6 && bytes[9] !== 17) return undefined;
  const address = (ip: number, port: number) => `${bytes.subarray(ip, ip + 4).join('.')}:${view.getUint16(port)}`;
  const packet: Packet = {
    protocol: bytes[9] === 6 ? 'TCP' : 'UDP',
    source: address(12, start),
    destination: address(16, start + 2),
    id: view.getUint16(4),
    length: view.getUint16(2),
    flags: bytes[9] === 6 ? (bytes[start + 13] ?? 0) : 0,
  };
  // VXLAN is recognized by its header, because its port is configurable.
  const isVxlan = packet.protocol === 'UDP' && payload.length > 8 && view.getUint32(start + 8) === vxlanFlags;
  const inner = isVxlan ? decodeFrame(payload.subarray(8)) : undefined;
  return inner ? { ...inner, outer: { ...packet, vni: view.getUint32(start + 12) >>> 8 } } : { packet };
}
