// A tiny image of hand-assembled amd64 programs, so that tests need no download or compiler.

import { OciLayout, tarOf } from '../../../../src/nodes/image-store/testing/oci-layout.ts';

const base = 0x400000;
const headers = 64 + 56;

/** A static executable that prints "amd64", sleeps and exits with 0. */
function program(seconds: number): Uint8Array {
  const int32 = (value: number) => [...new Uint8Array(Int32Array.of(value).buffer)];
  const text = [...new TextEncoder().encode('amd64\n')];
  const syscall = (number: number) => [0xb8, ...int32(number), 0x0f, 0x05];
  const code = [
    ...[0xbf, ...int32(1), 0xbe, ...int32(base + headers), 0xba, ...int32(text.length), ...syscall(1)], // write
    ...[0x6a, 0, 0x68, ...int32(seconds), 0x48, 0x89, 0xe7, 0x31, 0xf6, ...syscall(35)], // nanosleep
    ...[0x31, 0xff, ...syscall(60)], // exit
  ];
  const elf = Buffer.from([...Array(headers).fill(0), ...text, ...code]);
  elf.write('\x7fELF\x02\x01\x01', 'latin1');
  const fields = { e_type: [16, 2], e_machine: [18, 62], e_version: [20, 1], e_phoff: [32, 64], e_ehsize: [52, 64] };
  const table = { e_phentsize: [54, 56], e_phnum: [56, 1], e_entry: [24, base + headers + text.length] };
  const segment = { p_type: [64, 1], p_flags: [68, 5], p_vaddr: [80, base], p_align: [112, 4096] };
  const sizes = { p_filesz: [96, elf.length], p_memsz: [104, elf.length] };
  for (const [offset, value = 0] of Object.values({ ...fields, ...table, ...segment, ...sizes }))
    elf.writeUInt32LE(value, offset);
  return elf;
}

/** An archive with /quick, /slow (2 s) and /forever, whatever `architecture` it claims. */
export async function imageArchive(name: string, architecture: string): Promise<Uint8Array<ArrayBuffer>> {
  const layout = new OciLayout();
  const layer = await tarOf({ quick: program(0), slow: program(2), forever: program(86_400) }, 0o755);
  const annotations = { 'io.containerd.image.name': name };
  return layout.archive([{ ...layout.image([layer], architecture), annotations }]);
}
