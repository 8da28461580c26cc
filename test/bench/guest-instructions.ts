// Counts the instructions that this process's emulators execute. Unlike seconds, the count does not depend on the
// computer's load.

import { instructionsSince } from '../../src/nodes/machine/emulator/jit-policy.ts';

/** The address of v86's instruction counter (src/nodes/machine/interpreter/processor.h). */
const counterAddress = 664;

/** Call it before the first node starts. The returned function gives the total so far. */
export function countGuestInstructions(): () => number {
  const counters: (() => number)[] = [];
  const { instantiate } = WebAssembly;
  WebAssembly.instantiate = (async (bytes: BufferSource, imports: WebAssembly.Imports) => {
    const instantiated = await instantiate(bytes, imports);
    if (imports?.['env']?.['__indirect_function_table']) {
      const memory = instantiated.instance.exports['memory'] as WebAssembly.Memory;
      counters.push(instructionsSince(() => new DataView(memory.buffer).getUint32(counterAddress, true)));
    }
    return instantiated;
  }) as typeof instantiate;

  let total = 0;
  const read = () => {
    for (const sinceLastRead of counters) total += sinceLastRead();
    return total;
  };
  // The counters have 32 bits, and can wrap in ten seconds.
  setInterval(read, 1000).unref();
  return read;
}
