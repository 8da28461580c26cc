// What an instruction works on. Registers and the guest's pages lie in one memory, so an operand is a pointer; a null pointer is one that only v86 can reach.
//
// Sizes are in bytes: 1, 2 or 4.

#include "processor.h"

// One instruction while it is decoded.
struct instruction {
  // Its next byte.
  const u8 *code;
  // Added to `code` it gives the virtual address.
  u32 to_virtual;
  // Of its operands, unless they are bytes.
  u32 size;
  // Base of the segment that a prefix names.
  u32 segment;
  // Bits of a page's entry that must be just VALID for it to be read.
  u32 guard;
};

enum access { READ = 0, WRITE = READ_ONLY | HOLDS_CODE };

INLINE u32 load(const u8 *at, u32 size) {
  return size == 4 ? AT(any32, at) : size == 2 ? AT(any16, at) : *at;
}

INLINE void store(u8 *at, u32 size, u32 value) {
  if (size == 4) AT(any32, at) = value;
  else if (size == 2) AT(any16, at) = value;
  else *at = value;
}

INLINE u32 cut(u32 value, u32 size) { return value & ~0u >> (32 - 8 * size); }

// The instruction's next bytes, as a number.
INLINE u32 take(struct instruction *in, u32 size) {
  in->code += size;
  return load(in->code - size, size);
}

INLINE i32 take_signed_byte(struct instruction *in) { return (int8_t)take(in, 1); }

// The virtual address behind what was taken.
INLINE u32 behind(const struct instruction *in) { return (u32)in->code + in->to_virtual; }

// Null unless the TLB has the page, allows it, and all of it lies within that page.
INLINE u8 *in_memory(u32 guard, u32 address, u32 size, enum access access) {
  u32 entry = tlb[address / PAGE_SIZE];
  if ((entry & (guard | access)) != VALID || address % PAGE_SIZE > PAGE_SIZE - size) return 0;
  u8 *at = (u8 *)((entry & -PAGE_SIZE) ^ address);
  __builtin_assume(at);
  return at;
}

INLINE u8 *in_register(u32 number, u32 size) {
  u8 *at = size == 1 ? (u8 *)&registers[number & 3] + (number >> 2 & 1) : (u8 *)&registers[number & 7];
  __builtin_assume(at);
  return at;
}

// The middle field of the ModRM byte that comes next: a register, or more of the opcode.
INLINE u32 middle(const struct instruction *in) { return *in->code >> 3 & 7; }

INLINE bool names_register(const struct instruction *in) { return *in->code >= 0xc0; }

// Takes a ModRM byte that names memory, and what belongs to it.
INLINE u32 take_address(struct instruction *in) {
  u32 modrm = take(in, 1), base = modrm & 7, address = 0;
  if (base == ESP) {
    u32 sib = take(in, 1), index = sib >> 3 & 7;
    address = (registers[index] << (sib >> 6)) & -(index != ESP);
    base = sib & 7;
  }
  if (modrm & 0x40) return address + registers[base] + take_signed_byte(in);
  if (modrm & 0x80) return address + registers[base] + take(in, 4);
  return address + (base == EBP ? take(in, 4) : registers[base]);
}

// Takes a ModRM byte and what belongs to it.
INLINE u8 *take_operand(struct instruction *in, u32 size, enum access access) {
  if (names_register(in)) return in_register(take(in, 1), size);
  return in_memory(in->guard, in->segment + take_address(in), size, access);
}

// Whether it was done.
INLINE bool push(const struct instruction *in, u32 value) {
  u8 *top = in_memory(in->guard, registers[ESP] - 4, 4, WRITE);
  if (!top) return false;
  registers[ESP] -= 4;
  store(top, 4, value);
  return true;
}
