// Results and flags, left as v86 leaves them, also where the architecture says "undefined": either may go on from the other.

#include "operands.h"

enum { CARRY = 1, PARITY = 4, ADJUST = 16, ZERO = 64, SIGN = 128, INTERRUPTS = 512, OVERFLOW = 2048 };
enum { OF_RESULT = PARITY | ZERO | SIGN, ALL = OF_RESULT | CARRY | ADJUST | OVERFLOW };
// In lazy_flags: the last operation subtracted.
#define SUBTRACTED 0x80000000u

INLINE bool carry(void) {
  if (!(lazy_flags & CARRY)) return eflags & CARRY;
  u32 turned = (i32)lazy_flags >> 31;
  return (last_result ^ turned) < (last_operand ^ turned);
}

INLINE bool zero(void) { return lazy_flags & ZERO ? (~last_result & (last_result - 1)) >> last_top_bit & 1 : eflags & ZERO; }

INLINE bool sign(void) { return lazy_flags & SIGN ? last_result >> last_top_bit & 1 : eflags & SIGN; }

INLINE bool parity(void) { return lazy_flags & PARITY ? !__builtin_parity(last_result & 255) : eflags & PARITY; }

INLINE bool overflow(void) {
  if (!(lazy_flags & OVERFLOW)) return eflags & OVERFLOW;
  // what was added; of what was subtracted, the complement
  u32 other = last_result - last_operand - (lazy_flags >> 31);
  return ((last_result ^ last_operand) & (last_result ^ other)) >> last_top_bit & 1;
}

// By the low four bits of jcc, setcc and cmovcc.
INLINE bool holds(u32 condition) {
  bool turned = condition & 1;
  switch (condition >> 1 & 7) {
  case 0: return overflow() != turned;
  case 1: return carry() != turned;
  case 2: return zero() != turned;
  case 3: return (carry() || zero()) != turned;
  case 4: return sign() != turned;
  case 5: return parity() != turned;
  case 6: return (sign() != overflow()) != turned;
  default: return (zero() || sign() != overflow()) != turned;
  }
}

INLINE void set_flags(u32 which, u32 values) { eflags = (eflags & ~which) | values; }

// Notes a result from which the flags `lazy` follow, and gives it.
INLINE u32 yields(u32 result, u32 size, u32 lazy) {
  last_top_bit = 8 * size - 1;
  lazy_flags = lazy;
  return last_result = cut(result, size);
}

INLINE u32 logical(u32 result, u32 size) {
  set_flags(CARRY | ADJUST | OVERFLOW, 0);
  return yields(result, size, OF_RESULT);
}

// adc and sbb. `turned`: all ones for sbb, which adds the complement.
INLINE u32 with_carry(u32 a, u32 b, u32 size, u32 turned) {
  u32 added = b ^ turned, top = 8 * size - 1;
  u32 result = a + added + (carry() ^ (turned & 1));
  last_operand = a;
  u32 carries = ((a & added) | ((a | added) & ~result)) ^ turned, overflows = (a ^ result) & (added ^ result);
  set_flags(CARRY | ADJUST | OVERFLOW, (carries >> top & 1) | ((a ^ b ^ result) & ADJUST) | (overflows >> top & 1) * OVERFLOW);
  return yields(result, size, OF_RESULT);
}

// In the order of their opcodes.
enum operation { ADD, OR, ADC, SBB, AND, SUB, XOR, CMP };

// `a` and `b` have no bits beyond their size.
INLINE u32 calculate(enum operation operation, u32 a, u32 b, u32 size) {
  switch (operation) {
  case ADD: return yields((last_operand = a) + b, size, ALL);
  case OR: return logical(a | b, size);
  case AND: return logical(a & b, size);
  case XOR: return logical(a ^ b, size);
  case ADC:
  case SBB: return with_carry(a, b, size, -(operation == SBB));
  default: return yields((last_operand = a) - b, size, ALL | SUBTRACTED);
  }
}

// inc and dec, which leave the carry as it is.
INLINE u32 count(u32 a, bool down, u32 size) {
  set_flags(CARRY, carry());
  last_operand = a;
  return yields(down ? a - 1 : a + 1, size, (ALL & ~CARRY) | (down ? SUBTRACTED : 0));
}

// A result of 32 bits whose carry and overflow are known.
INLINE u32 yields_with(u32 result, bool carries, bool overflows) {
  set_flags(CARRY | OVERFLOW, carries * CARRY | overflows * OVERFLOW);
  return yields(result, 4, OF_RESULT | ADJUST);
}

INLINE u32 multiply(i32 a, i32 b) {
  int64_t product = (int64_t)a * b;
  bool is_cut = product != (i32)product;
  return yields_with(product, is_cut, is_cut);
}

// By the middle field of their ModRM byte.
enum shift { ROL, ROR, RCL, RCR, SHL, SHR, SAL, SAR };

INLINE u32 rotated(u32 result, bool carries, bool overflows) {
  set_flags(CARRY | OVERFLOW, carries * CARRY | overflows * OVERFLOW);
  lazy_flags &= ~(CARRY | OVERFLOW);
  return result;
}

// Of 32 bits, by 1 to 31; not RCL and RCR.
INLINE u32 shift(enum shift kind, u32 a, u32 by) {
  if (kind == SHR) return yields_with(a >> by, a >> (by - 1) & 1, a >> 31);
  if (kind == SAR) return yields_with((i32)a >> by, a >> (by - 1) & 1, false);
  if (kind == ROR) {
    u32 result = __builtin_rotateright32(a, by);
    return rotated(result, result >> 31, (result ^ result << 1) >> 31);
  }
  u32 result = __builtin_rotateleft32(a, by);
  bool out = result & 1, overflows = out != result >> 31;
  return kind == ROL ? rotated(result, out, overflows) : yields_with(a << by, out, overflows);
}
