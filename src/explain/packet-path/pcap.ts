// Writes frames in the libpcap file format.

import { concat, wordBytes } from '../../lib/encoding/bytes.ts';
import { ethernetHeaderLength } from '../../network/packets.ts';

interface PcapRecord {
  /** Milliseconds since the Unix epoch. */
  time: number;
  bytes: Uint8Array;
  /** The frame's length, if `bytes` is only its beginning. */
  length?: number;
}

const [magic, version, snapLength, linkTypeEthernet] = [0xa1b2c3d4, 0x0004_0002, 65535, 1];

export function encodePcap(records: readonly PcapRecord[]): Uint8Array {
  const parts = records
    .toSorted((a, b) => a.time - b.time)
    .flatMap(({ time, bytes, length = bytes.length }) => [
      wordBytes([Math.floor(time / 1000), Math.floor((time % 1000) * 1000), bytes.length, length]),
      bytes,
    ]);
  return concat([wordBytes([magic, version, 0, 0, snapLength, linkTypeEthernet]), ...parts]);
}

/** The beginning of an IP packet, as a frame without MAC addresses. */
export function truncatedRecord(headers: Uint8Array, time: number): PcapRecord {
  const bytes = concat([new Uint8Array(12), Uint8Array.of(8, 0), headers]);
  return { time, bytes, length: ethernetHeaderLength + new DataView(bytes.buffer).getUint16(ethernetHeaderLength + 2) };
}
