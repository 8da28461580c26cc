// Writes frames in the libpcap file format.

import { concat, wordBytes } from '../../base/lib/encoding/bytes.ts';
import { ethernetHeaderLength } from '../../nodes/network/packets.ts';

interface PcapRecord {
  /** Milliseconds since the Unix epoch. */
  time: number;
  bytes: Uint8Array;
  /** The frame's length, if `bytes` is only its beginning. */
  length?: number;
}

const magic = 0xa1b2c3d4;
/** 2.4, as two little-endian 16-bit fields. */
const version = 0x0004_0002;
const snapLength = 65535;
const linkTypeEthernet = 1;

const emptyMacAddresses = new Uint8Array(12);
const etherTypeIpv4 = Uint8Array.of(8, 0);
const ipTotalLengthOffset = 2;

export function encodePcap(records: readonly PcapRecord[]): Uint8Array {
  const timeZoneOffset = 0;
  const timestampAccuracy = 0;
  const fileHeader = wordBytes([magic, version, timeZoneOffset, timestampAccuracy, snapLength, linkTypeEthernet]);
  const parts: Uint8Array[] = [fileHeader];
  for (const { time, bytes, length = bytes.length } of records.toSorted((a, b) => a.time - b.time)) {
    const seconds = Math.floor(time / 1000);
    const microseconds = Math.floor((time % 1000) * 1000);
    parts.push(wordBytes([seconds, microseconds, bytes.length, length]), bytes);
  }
  return concat(parts);
}

/** The beginning of an IP packet, as a frame without MAC addresses. */
export function truncatedRecord(headers: Uint8Array, time: number): PcapRecord {
  const bytes = concat([emptyMacAddresses, etherTypeIpv4, headers]);
  const ipLength = new DataView(bytes.buffer).getUint16(ethernetHeaderLength + ipTotalLengthOffset);
  return { time, bytes, length: ethernetHeaderLength + ipLength };
}
