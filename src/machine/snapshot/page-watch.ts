// Reports each guest memory page before the emulated CPU or a device accesses it.
// It relies on these facts:
// - v86's CPU, interpreted or translated, accesses memory only through its TLB, which is empty after a restore and
//   filled only by `do_page_walk`;
// - virtio devices use the methods in `Processor`, and the kernel has no driver for other DMA devices;
// - the kernel uses two-level paging.
// Invariant: every page, including page tables, is reported before its first access after a restore. It may be reported
// again.

import { leb128, withInsertion } from '../emulator/wasm-insertion.ts';

export const pageSize = 4096;

/**
 * Page walks are reported as writes to this port, which guests cannot address. A new import would shift every function
 * index.
 */
export const pageWalkPort = -1;

const present = 1;
const largePage = 128;

export interface Processor {
  /** Proxies, which make a new view at every access. */
  mem8: Uint8Array;
  cr: Int32Array;
  read16(address: number): number;
  read32s(address: number): number;
  write16(address: number, value: number): void;
  write32(address: number, value: number): void;
  read_blob(address: number, length: number): Uint8Array;
  write_blob(bytes: Uint8Array, address: number): void;
}

/** Patches v86 to call its import `io_port_write32(pageWalkPort, address)` before each page walk. */
export function reportingPageWalks(wasm: ArrayBuffer): Uint8Array<ArrayBuffer> {
  const [i32Const, localGet, call] = [0x41, 0x20, 0x10];
  return withInsertion(new Uint8Array(wasm), 'do_page_walk', (indexOf) => ({
    instructions: [
      ...[i32Const, pageWalkPort & 127],
      ...[localGet, 0],
      ...[call, ...leb128(indexOf('io_port_write32'))],
    ],
  }));
}

/**
 * Reports device accesses to `onPage`. Returns the hook for CPU accesses, to call with the address of each page walk.
 */
export function watchPages(cpu: Processor, onPage: (page: number) => void): (address: number) => void {
  watchDevices(cpu, onPage);
  let words: Int32Array = new Int32Array();
  let control = words;
  const entryOf = (table: number, index: number) => {
    onPage(table >>> 12);
    return words[((table >>> 12) << 10) + index] ?? 0;
  };
  return (address) => {
    // views are empty once the module's memory has grown
    if (words.length === 0) {
      words = new Int32Array(cpu.mem8.buffer, cpu.mem8.byteOffset, cpu.mem8.length / 4);
      control = cpu.cr.subarray();
    }
    const index = (address >>> 12) & 1023;
    const upper = entryOf(control[3] ?? 0, address >>> 22);
    if (!(upper & present)) return;
    if (upper & largePage) return onPage(((upper >>> 22) << 10) + index);
    const lower = entryOf(upper, index);
    if (lower & present) onPage(lower >>> 12);
  };
}

function watchDevices(cpu: Processor, onPage: (page: number) => void): void {
  const report = (address: number, length: number) => {
    for (let page = address >>> 12; page * pageSize < address + length; page++) onPage(page);
    return address;
  };
  const { read16, read32s, write16, write32, read_blob, write_blob } = cpu;
  cpu.read16 = (address) => read16(report(address, 2));
  cpu.read32s = (address) => read32s(report(address, 4));
  cpu.write16 = (address, value) => write16(report(address, 2), value);
  cpu.write32 = (address, value) => write32(report(address, 4), value);
  cpu.read_blob = (address, length) => read_blob.call(cpu, report(address, length), length);
  cpu.write_blob = (bytes, address) => write_blob.call(cpu, bytes, report(address, bytes.length));
}
