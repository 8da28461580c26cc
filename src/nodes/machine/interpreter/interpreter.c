// Runs the guest's common instructions, one after another, in the place of v86's interpreter; scripts/interpreter.mjs compiles it.
//
// It has no memory of its own, neither data nor stack: all of it is v86's (processor.h).
//
// Invariant: between two instructions the processor is as v86 would have left it, and has counted as many.

#include "instructions.h"

// What v86 is given to do: opcodes in 32-bit code.
enum { IN_CODE_32 = 0x100, NOP = IN_CODE_32 | 0x90 };
enum { LONGEST_INSTRUCTION = 15 };
// Instructions after which the next jump back ends a run, and after which v86 looks at its timers at the latest.
enum { RUN = 20000, BLOCK = 1 << 17 };

// An instruction with one prefix: for 16 bits, or for a segment. cs and ds, which begin at 0 here, only pad.
static __attribute__((noinline)) u32 execute_prefixed(const u8 *code, u32 to_virtual, u32 guard) {
  struct instruction in = {code + 1, to_virtual, 4, 0, guard};
  if (*code == 0x66) in.size = 2;
  else if (*code >= 0x64) {
    u32 segment = *code == 0x64 ? FS : GS;
    NEED(!segment_is_null[segment]);
    in.segment = segment_bases[segment];
  }
  return execute(&in);
}

INLINE bool is_prefix(u8 byte) { return byte == 0x2e || byte == 0x3e || (byte >= 0x64 && byte <= 0x66); }

// Hands the processor back, with `opcode` to be done at `next`. v86 counts that one.
INLINE u32 hand_over(u32 opcode, u32 next, u32 done) {
  if ((instruction_counter ^ (instruction_counter + done + 1)) >= BLOCK) block_ends = true;
  instruction_counter += done;
  instruction_pointer = next;
  return opcode;
}

// Is called when v86 has read the first byte of an instruction. Gives the opcode that v86 is to go on with.
__attribute__((export_name("interpret"))) u32 interpret(u32 opcode) {
  if ((mode | USER) != (CODE_32 | STACK_32 | FLAT | USER)) return opcode;
  const u32 guard = VALID | DEVICE | (mode & USER ? KERNEL_ONLY : 0);
  u32 at = instruction_pointer - 1, done = 0;
  for (;;) {
    const u32 page = at & -PAGE_SIZE;
    const u8 *start = in_memory(guard, at, LONGEST_INSTRUCTION, READ);
    if (!start || translations[at / PAGE_SIZE]) break;
    const u32 to_virtual = at - (u32)start;
    do {
      const u8 *code = (const u8 *)(at - to_virtual);
      struct instruction in = {code, to_virtual, 4, 0, guard};
      u32 next = execute(&in);
      if (next == DECLINED) {
        if (is_prefix(*code)) next = execute_prefixed(code, to_virtual, guard);
        if (next == DECLINED) {
          instruction_start = at;
          return hand_over(IN_CODE_32 | *code, at + 1, done);
        }
      }
      // where a block begins v86 may later enter a translation: the head of a loop is a good place
      if (++done >= RUN && next <= at) {
        block_ends = true;
        return hand_over(NOP, next, done - 1);
      }
      at = next;
    } while (at - page <= PAGE_SIZE - LONGEST_INSTRUCTION);
    // v86 chooses what to translate by how much is done in each page
    if (!translates_nothing) break;
  }
  return done == 0 ? opcode : hand_over(NOP, at, done - 1);
}
