// Patches v86 to run common instructions in a faster interpreter (interpreter.c). Most work on a node ends before the
// JIT would pay off (jit-policy.ts), and v86's interpreter spends most of its time on dispatch. v86 still handles rare
// instructions and faults.
// The patch fits one build of v86, which the test pins by hash.

import { bytesOfBase64 } from '../../../base/lib/encoding/base64.ts';
import { gunzip } from '../../../base/lib/encoding/bytes.ts';
import { leb128, withInsertion } from '../emulator/wasm-insertion.ts';
import { program } from './program.ts';

/** An index in v86's function table, between its own functions and its translations. */
export const slot = 1023;
/** The index of the type (i32) -> i32 in v86's module. */
const type = 7;

/** Patches v86's main loop to pass each fetched opcode through the function in `slot`. */
export function callingInterpreter(wasm: Uint8Array): Uint8Array<ArrayBuffer> {
  const i32Const = 0x41;
  const i32Shl = 0x74;
  const i32Or = 0x72;
  const callIndirect = 0x11;
  const tableIndex = 0;
  return withInsertion(wasm, 'main_loop', () => ({
    // opcode | is_32 << 8
    after: [i32Const, 8, i32Shl, i32Or],
    instructions: [i32Const, ...leb128(slot), callIndirect, type, tableIndex],
  }));
}

/** Installs the interpreter in `slot` of a patched instance, and returns that instance. */
export async function attachInterpreter(
  v86: WebAssembly.Instance,
  table: WebAssembly.Table,
): Promise<WebAssembly.Instance> {
  const memory = v86.exports['memory'] as WebAssembly.Memory;
  const { instance } = await WebAssembly.instantiate(await gunzip(bytesOfBase64(program)), { env: { memory } });
  table.set(slot, instance.exports['interpret']);
  return v86;
}
