// The instructions that compilers write most. Each function takes the rest of one, does it, and gives the address of the next.
//
// Invariant: who gives DECLINED has changed nothing. So all that may fault is declined, and v86 raises the fault.

#include "arithmetic.h"

// No jump to this address is done here.
#define DECLINED 0
#define NEED(condition) if (__builtin_expect(!(condition), 0)) return DECLINED

INLINE u32 apply(struct instruction *in, enum operation operation, u8 *to, u32 value, u32 size) {
  u32 result = calculate(operation, load(to, size), value, size);
  if (operation != CMP) store(to, size, result);
  return behind(in);
}

// Bit 1 of these opcodes says whether the result goes to the register.
INLINE u32 arithmetic(struct instruction *in, u32 opcode, u32 size) {
  enum operation operation = opcode >> 3;
  u8 *reg = in_register(middle(in), size);
  u8 *other = take_operand(in, size, opcode & 2 || operation == CMP ? READ : WRITE);
  NEED(other);
  return apply(in, operation, opcode & 2 ? reg : other, load(opcode & 2 ? other : reg, size), size);
}

INLINE u32 arithmetic_with_constant(struct instruction *in, u32 size, bool is_short) {
  enum operation operation = middle(in);
  u8 *to = take_operand(in, size, operation == CMP ? READ : WRITE);
  NEED(to);
  return apply(in, operation, to, is_short ? cut(take_signed_byte(in), size) : take(in, size), size);
}

INLINE u32 test(struct instruction *in, const u8 *a, u32 b, u32 size) {
  NEED(a);
  logical(load(a, size) & b, size);
  return behind(in);
}

INLINE u32 test_register(struct instruction *in, u32 size) {
  u32 value = load(in_register(middle(in), size), size);
  return test(in, take_operand(in, size, READ), value, size);
}

INLINE u32 put(struct instruction *in, u8 *to, u32 size, u32 value) {
  NEED(to);
  store(to, size, value);
  return behind(in);
}

INLINE u32 move_from_register(struct instruction *in, u32 size) {
  u32 value = load(in_register(middle(in), size), size);
  return put(in, take_operand(in, size, WRITE), size, value);
}

// mov, movzx and movsx.
INLINE u32 move_to_register(struct instruction *in, u32 size, u32 from_size, bool is_signed) {
  u8 *to = in_register(middle(in), size), *from = take_operand(in, from_size, READ);
  NEED(from);
  u32 value = load(from, from_size), spare = 32 - 8 * from_size;
  return put(in, to, size, is_signed ? (i32)(value << spare) >> spare : value);
}

INLINE u32 move_constant(struct instruction *in, u32 size) {
  NEED(middle(in) == 0);
  u8 *to = take_operand(in, size, WRITE);
  return put(in, to, size, take(in, size));
}

// Between eax and a constant address.
INLINE u32 move_absolute(struct instruction *in, u32 size, enum access access) {
  u8 *eax = in_register(EAX, size), *there = in_memory(in->guard, in->segment + take(in, 4), size, access);
  NEED(there);
  return access == WRITE ? put(in, there, size, load(eax, size)) : put(in, eax, size, load(there, size));
}

INLINE u32 move_if(struct instruction *in, u32 condition) {
  u8 *to = in_register(middle(in), in->size), *from = take_operand(in, in->size, READ);
  NEED(from);
  return put(in, to, in->size, load(holds(condition) ? from : to, in->size));
}

INLINE u32 load_address(struct instruction *in) {
  NEED(!names_register(in));
  u8 *to = in_register(middle(in), in->size);
  return put(in, to, in->size, take_address(in));
}

INLINE u32 pushes(struct instruction *in, u32 value) {
  NEED(in->size == 4 && push(in, value));
  return behind(in);
}

// pop, and leave. `top`: the stack's address.
INLINE u32 pop(struct instruction *in, u32 top, u32 number) {
  u8 *from = in_memory(in->guard, top, 4, READ);
  NEED(in->size == 4 && from);
  registers[ESP] = top + 4;
  return put(in, in_register(number, 4), 4, load(from, 4));
}

INLINE u32 jump_if(struct instruction *in, bool taken, i32 distance) {
  NEED(in->size == 4);
  return taken ? behind(in) + distance : behind(in);
}

INLINE u32 call(struct instruction *in, u32 target) {
  NEED(in->size == 4 && target != DECLINED && push(in, behind(in)));
  return target;
}

// `dropped`: bytes of arguments.
INLINE u32 go_back(struct instruction *in, u32 dropped) {
  u8 *top = in_memory(in->guard, registers[ESP], 4, READ);
  NEED(in->size == 4 && top && load(top, 4) != DECLINED);
  registers[ESP] += 4 + dropped;
  return load(top, 4);
}

enum amount { BY_CONSTANT, BY_ONE, BY_ECX };

INLINE u32 shifts(struct instruction *in, enum amount amount) {
  enum shift kind = middle(in);
  u8 *to = take_operand(in, 4, WRITE);
  NEED(in->size == 4 && to && kind != RCL && kind != RCR);
  u32 by = (amount == BY_CONSTANT ? take(in, 1) : amount == BY_ONE ? 1 : registers[ECX]) & 31;
  return by == 0 ? behind(in) : put(in, to, 4, shift(kind, load(to, 4), by));
}

// `constant_size`: 0 if the register is the other factor.
INLINE u32 multiplies(struct instruction *in, u32 constant_size) {
  u8 *to = in_register(middle(in), 4), *from = take_operand(in, 4, READ);
  NEED(in->size == 4 && from);
  u32 factor = constant_size == 0 ? load(to, 4) : constant_size == 1 ? (u32)take_signed_byte(in) : take(in, 4);
  return put(in, to, 4, multiply(load(from, 4), factor));
}

// Opcodes f6 and f7: test, not, neg, mul.
INLINE u32 unary(struct instruction *in, u32 size) {
  u32 kind = middle(in);
  u8 *operand = take_operand(in, size, kind == 2 || kind == 3 ? WRITE : READ);
  NEED(operand);
  if (kind == 0) return test(in, operand, take(in, size), size);
  if (kind == 2) return put(in, operand, size, ~load(operand, size));
  if (kind == 3) return put(in, operand, size, calculate(SUB, 0, load(operand, size), size));
  NEED(kind == 4 && size == 4);
  uint64_t product = (uint64_t)registers[EAX] * load(operand, 4);
  registers[EDX] = product >> 32;
  return put(in, in_register(EAX, 4), 4, yields_with(product, product >> 32, product >> 32));
}

INLINE u32 counts(struct instruction *in, u8 *operand, bool down) {
  return put(in, operand, in->size, count(load(operand, in->size), down, in->size));
}

// Opcode ff: inc, dec, call, jmp, push.
INLINE u32 indirect(struct instruction *in) {
  u32 kind = middle(in);
  u8 *operand = take_operand(in, in->size, kind < 2 ? WRITE : READ);
  NEED(operand);
  if (kind < 2) return counts(in, operand, kind);
  u32 value = load(operand, in->size);
  if (kind == 2) return call(in, value);
  if (kind == 6) return pushes(in, value);
  NEED(kind == 4 && in->size == 4);
  return value;
}

#define EIGHT(first) first ... first + 7
// A case for each: what depends on `n` is then decided when this is compiled.
#define EACH_OF_EIGHT(one) one(0) one(1) one(2) one(3) one(4) one(5) one(6) one(7)
#define NEAR_JUMPS(n) case 0x80 + 2 * n ... 0x81 + 2 * n: return jump_if(in, holds(2 * n) != (opcode & 1), take(in, 4));
#define SHORT_JUMPS(n) case 0x70 + 2 * n ... 0x71 + 2 * n: return jump_if(in, holds(2 * n) != (opcode & 1), take_signed_byte(in));
#define ARITHMETIC(n) \
  case 8 * n + 1: return arithmetic(in, 8 * n + 1, size); \
  case 8 * n + 3: return arithmetic(in, 8 * n + 3, size);
#define ON_BYTES(n) case 8 * n: case 8 * n + 2:
#define ON_AL(n) case 8 * n + 4:
#define ON_EAX(n) case 8 * n + 5:

// Behind the byte 0f.
INLINE u32 execute_escaped(struct instruction *in) {
  u32 opcode = take(in, 1), size = in->size;
  switch (opcode) {
  case 0x40 ... 0x4f: return move_if(in, opcode);
  EACH_OF_EIGHT(NEAR_JUMPS)
  case 0x90 ... 0x9f: return put(in, take_operand(in, 1, WRITE), 1, holds(opcode));
  case 0xaf: return multiplies(in, 0);
  case 0xb6: return move_to_register(in, size, 1, false);
  case 0xb7: return move_to_register(in, size, 2, false);
  case 0xbe: return move_to_register(in, size, 1, true);
  case 0xbf: return move_to_register(in, size, 2, true);
  default: return DECLINED;
  }
}

INLINE u32 execute(struct instruction *in) {
  u32 opcode = take(in, 1), size = in->size;
  u8 *eax = in_register(EAX, size), *al = in_register(EAX, 1);
  switch (opcode) {
  EACH_OF_EIGHT(ARITHMETIC)
  EACH_OF_EIGHT(ON_BYTES) return arithmetic(in, opcode, 1);
  EACH_OF_EIGHT(ON_AL) return apply(in, opcode >> 3, al, take(in, 1), 1);
  EACH_OF_EIGHT(ON_EAX) return apply(in, opcode >> 3, eax, take(in, size), size);
  case 0x0f: return execute_escaped(in);
  case 0x40 ... 0x4f: return counts(in, in_register(opcode, size), opcode & 8);
  case EIGHT(0x50): return pushes(in, registers[opcode & 7]);
  case EIGHT(0x58): return pop(in, registers[ESP], opcode);
  case 0x68: return pushes(in, take(in, 4));
  case 0x69: return multiplies(in, 4);
  case 0x6a: return pushes(in, take_signed_byte(in));
  case 0x6b: return multiplies(in, 1);
  EACH_OF_EIGHT(SHORT_JUMPS)
  case 0x80: return arithmetic_with_constant(in, 1, false);
  case 0x81: return arithmetic_with_constant(in, size, false);
  case 0x83: return arithmetic_with_constant(in, size, true);
  case 0x84: return test_register(in, 1);
  case 0x85: return test_register(in, size);
  case 0x88: return move_from_register(in, 1);
  case 0x89: return move_from_register(in, size);
  case 0x8a: return move_to_register(in, 1, 1, false);
  case 0x8b: return move_to_register(in, size, size, false);
  case 0x8d: return load_address(in);
  case 0x90: return behind(in);
  case 0xa1: return move_absolute(in, size, READ);
  case 0xa3: return move_absolute(in, size, WRITE);
  case 0xa8: return test(in, al, take(in, 1), 1);
  case 0xa9: return test(in, eax, take(in, size), size);
  case EIGHT(0xb0): return put(in, in_register(opcode, 1), 1, take(in, 1));
  case EIGHT(0xb8): return put(in, in_register(opcode, size), size, take(in, size));
  case 0xc1: return shifts(in, BY_CONSTANT);
  case 0xc2: return go_back(in, take(in, 2));
  case 0xc3: return go_back(in, 0);
  case 0xc6: return move_constant(in, 1);
  case 0xc7: return move_constant(in, size);
  case 0xc9: return pop(in, registers[EBP], EBP);
  case 0xd1: return shifts(in, BY_ONE);
  case 0xd3: return shifts(in, BY_ECX);
  case 0xe8: {
    i32 distance = take(in, 4);
    return call(in, behind(in) + distance);
  }
  case 0xe9: return jump_if(in, true, take(in, 4));
  case 0xeb: return jump_if(in, true, take_signed_byte(in));
  case 0xf6: return unary(in, 1);
  case 0xf7: return unary(in, size);
  case 0xff: return indirect(in);
  default: return DECLINED;
  }
}
