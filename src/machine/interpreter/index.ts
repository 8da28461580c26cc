// Has v86 leave the common instructions to an interpreter of ours (interpreter.c). A node's work is short and mostly over before translating it would pay
// (guest-code.ts), and v86's own interpreter spends most of its time between instructions. It still does all that is rare, and all that faults.
//
// This holds for one build of v86, which the test beside it names.

import { bytesOfBase64 } from '../../lib/encoding/base64.ts';
import { gunzip } from '../../lib/encoding/bytes.ts';
import { leb128, withInsertion } from '../emulator/wasm-insertion.ts';
import { program } from './program.ts';

/** In v86's table of functions: behind its own, before its translations. */
export const slot = 1023;
/** Among the types of v86's module: from a number to a number. */
const type = 7;

/** v86's module, so that its loop passes each opcode that it has read through the function in `slot`. */
export function callingInterpreter(wasm: Uint8Array): Uint8Array<ArrayBuffer> {
  const [i32Const, i32Shl, i32Or, callIndirect] = [0x41, 0x74, 0x72, 0x11];
  return withInsertion(wasm, 'main_loop', () => ({
    // opcode | is_32 << 8
    behind: [i32Const, 8, i32Shl, i32Or],
    instructions: [i32Const, ...leb128(slot), callIndirect, type, 0],
  }));
}

/** Fills that slot for an instance of such a module, and gives the instance. */
export async function attachInterpreter(
  v86: WebAssembly.Instance,
  table: WebAssembly.Table,
): Promise<WebAssembly.Instance> {
  const memory = v86.exports['memory'] as WebAssembly.Memory;
  const { instance } = await WebAssembly.instantiate(await gunzip(bytesOfBase64(program)), { env: { memory } });
  table.set(slot, instance.exports['interpret']);
  return v86;
}
