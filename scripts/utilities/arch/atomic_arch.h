// A program has one thread. musl derives the other atomic operations from a_cas.

#define a_cas a_cas
static inline int a_cas(volatile int *target, int expected, int value) {
  int old = *target;
  if (old == expected) *target = value;
  return old;
}

#define a_barrier() ((void)0)
#define a_crash __builtin_trap
#define a_ctz_32 __builtin_ctz
#define a_ctz_64 __builtin_ctzll
