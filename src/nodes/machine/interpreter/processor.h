// Where v86 keeps its processor, in the memory that this module shares with it.

#include <stdbool.h>
#include <stdint.h>

#define INLINE static inline __attribute__((always_inline))

typedef uint8_t u8;
typedef uint32_t u32;
typedef int32_t i32;
typedef uint16_t __attribute__((aligned(1), may_alias)) any16;
typedef uint32_t __attribute__((aligned(1), may_alias)) any32;

#define AT(type, address) (*(type *)(address))

#define registers ((u32 *)64)
enum { EAX, ECX, EDX, EBX, ESP, EBP };

// Flags are worked out when they are asked for: those in lazy_flags from the last operation, the others stand in eflags.
#define last_top_bit AT(u32, 96)
#define lazy_flags AT(u32, 100)
#define last_operand AT(u32, 104)
#define last_result AT(u32, 112)
#define eflags AT(u32, 120)

#define mode AT(u8, 108)
enum { CODE_32 = 1, STACK_32 = 2, USER = 4, FLAT = 8 };

#define instruction_pointer AT(u32, 556)
// Where a fault leads back to.
#define instruction_start AT(u32, 560)
#define instruction_counter AT(u32, 664)

#define segment_is_null ((bool *)724)
#define segment_bases ((u32 *)736)
enum { FS = 4, GS = 5 };

// Set, it makes v86 look at its timers and translations after this instruction.
#define block_ends AT(bool, 37376)
#define translates_nothing AT(bool, 49177)

// By virtual page: not 0 if v86 has translated code of it.
#define translations ((u32 *)49180)
// By virtual page: these bits, and above them where the page is in this memory, xor its virtual address.
#define tlb ((u32 *)4283748)
enum { VALID = 1, READ_ONLY = 2, KERNEL_ONLY = 4, DEVICE = 8, HOLDS_CODE = 32 };

enum { PAGE_SIZE = 4096 };
