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

/** Flags of a page directory entry or page table entry. */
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
  const i32Const = 0x41;
  const localGet = 0x20;
  const call = 0x10;
  // The signed LEB128 of -1 is its low seven bits.
  const encodedPort = pageWalkPort & 0x7f;
  return withInsertion(new Uint8Array(wasm), 'do_page_walk', (indexOf) => ({
    instructions: [...[i32Const, encodedPort], ...[localGet, 0], ...[call, ...leb128(indexOf('io_port_write32'))]],
  }));
}

/**
 * Reports device accesses to `onPage`. Returns the hook for CPU accesses, to call with the address of each page walk.
 */
export function watchPages(cpu: Processor, onPage: (page: number) => void): (address: number) => void {
  watchDevices(cpu, onPage);
  let words: Int32Array = new Int32Array();
  let controlRegisters = words;
  // An address has 10 bits of directory index, 10 of table index and 12 of offset. A table has 1024 words.
  const entryOf = (table: number, index: number) => {
    onPage(table >>> 12);
    return words[((table >>> 12) << 10) + index] ?? 0;
  };
  return (address) => {
    // views are empty once the module's memory has grown
    if (words.length === 0) {
      words = new Int32Array(cpu.mem8.buffer, cpu.mem8.byteOffset, cpu.mem8.length / 4);
      controlRegisters = cpu.cr.subarray();
    }
    const tableIndex = (address >>> 12) & 1023;
    const pageDirectory = controlRegisters[3] ?? 0;
    const directoryEntry = entryOf(pageDirectory, address >>> 22);
    if (!(directoryEntry & present)) return;
    if (directoryEntry & largePage) return onPage(((directoryEntry >>> 22) << 10) + tableIndex);
    const tableEntry = entryOf(directoryEntry, tableIndex);
    if (tableEntry & present) onPage(tableEntry >>> 12);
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
