// A bare-metal v86 CPU with flat segments, paging and rings, which halts on every exception. It runs machine code from
// a given register state.

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { V86, type V86Options } from 'v86';
import { wordBytes } from '../../../../base/lib/encoding/bytes.ts';
import { attachInterpreter, callingInterpreter } from '../index.ts';

export const v86Module = readFileSync(createRequire(import.meta.url).resolve('v86/build/v86.wasm'));

/** Virtual addresses. `code` has two pages, which are not physically consecutive. */
export const code = 0x3c7000;
/** A writable mapping of the first code page. */
export const writableCode = 0x2d9000;
/** Five pages: two that are not physically consecutive, one read-only, one supervisor-only and one unmapped. */
export const data = 0x30000;
export const dataBytes = 0x4000;
/** Where gs begins; fs is null. */
const gsBase = 0x40;

/** One page, at an address that generated programs do not reach. */
const system = 0x3b5000;
const part = (number: number) => system + 0x100 * number;
const [boot, start, handlers, tables, frame] = [part(0), part(1), part(2), part(3), part(4)];
const [gdt, idt, tss, kernelStack] = [part(5), part(6), part(7), part(15)];
const secondCodeFrame = code + 0x2000;
const [directory, pageTable] = [0x10000, 0x11000];
const selectors = { kernelCode: 8, kernelData: 16, userCode: 24 + 3, userData: 32 + 3, gs: 56 + 3, task: 64 };
/**
 * Code and stack. Ring 1 may use the kernel's pages, and its exceptions have a stack of their own, whatever a program
 * does to esp.
 */
const rings = { user: [selectors.userCode, selectors.userData], privileged: [40 + 1, 48 + 1] } as const;
/** The maximum size of an exception's stack frame. */
const frameBytes = 24;
const breakpoints = new Uint8Array(0x1000).fill(0xcc);

export interface Start {
  /** eax, ecx, edx, ebx, esp, ebp, esi, edi. */
  registers: number[];
  flags: number;
  isUser: boolean;
  at: number;
  /** Surrounded by breakpoints or, with `keepsCode`, by the previous run's code. */
  program: Uint8Array;
  keepsCode?: boolean;
  /** The initial contents of the pages of `data`. */
  memory?: Uint8Array;
}

interface Cpu {
  mem8: Uint8Array;
  cr: Int32Array;
  reg32: Int32Array;
  segment_offsets: Int32Array;
  instruction_pointer: Int32Array;
  instruction_counter: Uint32Array;
  in_hlt: Uint8Array;
  protected_mode: Uint8Array;
  is_32: Int32Array;
  stack_size_32: Int32Array;
  write_blob(bytes: Uint8Array | number[], address: number): void;
  get_eflags(): number;
  update_state_flags(): void;
  main_loop(): number;
}

export interface BareComputer {
  /** Runs until an exception, and returns the observable CPU and memory state. */
  run(start: Start): { exception: number; registers: number[]; instructions: number; memory: Uint8Array };
  table: WebAssembly.Table;
  destroy(): Promise<void>;
}

const bytes = (...words: number[]) => [...wordBytes(words)];
const segment = (base: number, access: number, flags = 0xcf) =>
  bytes(0xffff | (base << 16), (flags << 16) | (access << 8) | (base >> 16));

function layOut(cpu: Cpu): void {
  const pages = new Array<number>(1024).fill(0);
  pages[system >> 12] = system | 7;
  pages.splice(code >> 12, 2, code | 5, secondCodeFrame | 5);
  pages[writableCode >> 12] = code | 7;
  pages.splice(data >> 12, 5, (data + 0x1000) | 7, data | 7, (data + 0x2000) | 5, (data + 0x3000) | 3, 0);
  cpu.write_blob(bytes(...pages), pageTable);
  // hlt, for an interpreter that reads past the first code page
  cpu.write_blob(new Uint8Array(64).fill(0xf4), code + 0x1000);
  cpu.write_blob(bytes(pageTable | 7), directory);
  const segments = [0, 0x9a, 0x92, 0xfa, 0xf2, 0xba, 0xb2].flatMap((access) => segment(0, access));
  cpu.write_blob([...segments, ...segment(gsBase, 0xf2), ...segment(tss, 0x89, 0)], gdt);
  cpu.write_blob(bytes(0, kernelStack, selectors.kernelData), tss);
  for (let vector = 0; vector < 32; vector++) {
    cpu.write_blob(
      bytes((selectors.kernelCode << 16) | ((handlers + vector) & 0xffff), (handlers & ~0xffff) | 0xee00),
      idt + 8 * vector,
    );
    cpu.write_blob([0xf4], handlers + vector);
  }
  cpu.write_blob([71, 0, ...bytes(gdt), 255, 0, ...bytes(idt)], tables);
  const eax = (value: number) => [0xb8, ...bytes(value)];
  cpu.write_blob(
    [
      ...[0x0f, 0x01, 0x15, ...bytes(tables), 0x0f, 0x01, 0x1d, ...bytes(tables + 6)], // lgdt, lidt
      ...[...eax(selectors.userData), 0x8e, 0xd8, 0x8e, 0xc0, ...eax(selectors.kernelData), 0x8e, 0xd0], // ds, es, ss
      ...[...eax(selectors.gs), 0x8e, 0xe8, ...eax(0), 0x8e, 0xe0], // gs, fs
      ...[...eax(selectors.task), 0x0f, 0x00, 0xd8], // ltr
      ...[...eax(directory), 0x0f, 0x22, 0xd8, ...eax(0x80010001), 0x0f, 0x22, 0xc0], // paging, write protection
      ...[0xea, ...bytes(handlers), selectors.kernelCode, 0],
    ],
    boot,
  );
  cpu.write_blob([0xbc, ...bytes(frame), 0x61, 0xcf], start); // mov esp, popa, iret
}

/** `interpreter` executes the common instructions. `translates` enables the JIT. */
export async function bareComputer(interpreter: 'ours' | 'v86', translates = false): Promise<BareComputer> {
  let table!: WebAssembly.Table;
  const emulator = new V86({
    memory_size: 16 << 20,
    autostart: false,
    disable_jit: !translates,
    async wasm_fn(imports: { env: { __indirect_function_table: WebAssembly.Table } }) {
      table = imports.env.__indirect_function_table;
      const module = interpreter === 'ours' ? callingInterpreter(v86Module) : v86Module;
      const { instance } = await WebAssembly.instantiate(module, imports);
      if (interpreter === 'ours') await attachInterpreter(instance, table);
      return instance.exports;
    },
  } as unknown as V86Options);
  await new Promise((resolve) => emulator.add_listener('emulator-ready', resolve));
  const { cpu } = (emulator as unknown as { v86: { cpu: Cpu } }).v86;
  const runFrom = (address: number) => {
    cpu.instruction_pointer[0] = address;
    cpu.in_hlt[0] = 0;
    while (!cpu.in_hlt[0]) cpu.main_loop();
  };
  layOut(cpu);
  for (const set of [cpu.cr, cpu.protected_mode, cpu.is_32, cpu.stack_size_32]) set[0] = 1;
  cpu.segment_offsets[1] = 0;
  cpu.update_state_flags();
  runFrom(boot);

  return {
    table,
    run({ registers, flags, isUser, at, program, keepsCode, memory }) {
      if (!keepsCode) for (const page of [code, secondCodeFrame]) cpu.write_blob(breakpoints, page);
      const inFirstPage = program.subarray(0, code + 0x1000 - at);
      cpu.write_blob(inFirstPage, at);
      cpu.write_blob(program.subarray(inFirstPage.length), secondCodeFrame + Math.max(0, at - code - 0x1000));
      if (memory) cpu.write_blob(memory, data);
      cpu.write_blob(new Uint8Array(frameBytes), kernelStack - frameBytes);
      const [cs, ss] = isUser ? rings.user : rings.privileged;
      cpu.write_blob(bytes(...registers.toReversed(), at, cs, flags, registers[4] ?? 0, ss), frame);
      const before = cpu.instruction_counter[0] ?? 0;
      runFrom(start);
      return {
        exception: (cpu.instruction_pointer[0] ?? 0) - handlers - 1,
        registers: [
          ...cpu.reg32,
          cpu.cr[2] ?? 0,
          cpu.get_eflags(),
          ...cpu.mem8.slice(kernelStack - frameBytes, kernelStack),
        ],
        instructions: (cpu.instruction_counter[0] ?? 0) - before,
        memory: cpu.mem8.slice(data, data + dataBytes),
      };
    },
    destroy: () => emulator.destroy() as unknown as Promise<void>,
  };
}
