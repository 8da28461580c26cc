// System calls follow Linux's riscv32 ABI, and go to the module's only import.

#define __SYSCALL_LL_E(x) (long)(x), (long)((long long)(x) >> 32)
#define __SYSCALL_LL_O(x) __SYSCALL_LL_E(x)
#define IPC_64 0

__attribute__((import_module("linux"), import_name("syscall")))
long __host_syscall(long n, long a, long b, long c, long d, long e, long f);

long __memory_map(unsigned long size, long flags);
long __memory_resize(unsigned long address, unsigned long size, unsigned long new_size);
long __memory_unmap(unsigned long address, unsigned long size);

// Inlined so that malloc and locks have no path to the import, and Asyncify does not instrument their callers.
__attribute__((always_inline))
static inline long __syscall6(long n, long a, long b, long c, long d, long e, long f) {
  switch (n) {
    case SYS_mmap2: return __memory_map(b, d);
    case SYS_mremap: return __memory_resize(a, b, c);
    case SYS_munmap: return __memory_unmap(a, b);
    case SYS_brk: // the break never moves, so malloc falls back to mmap
    case SYS_madvise:
    case SYS_mprotect:
    case SYS_futex_time64: return 0;
  }
  return __host_syscall(n, a, b, c, d, e, f);
}

#define __SYSCALL_INLINE __attribute__((always_inline)) static inline long
__SYSCALL_INLINE __syscall5(long n, long a, long b, long c, long d, long e) { return __syscall6(n, a, b, c, d, e, 0); }
__SYSCALL_INLINE __syscall4(long n, long a, long b, long c, long d) { return __syscall6(n, a, b, c, d, 0, 0); }
__SYSCALL_INLINE __syscall3(long n, long a, long b, long c) { return __syscall6(n, a, b, c, 0, 0, 0); }
__SYSCALL_INLINE __syscall2(long n, long a, long b) { return __syscall6(n, a, b, 0, 0, 0, 0); }
__SYSCALL_INLINE __syscall1(long n, long a) { return __syscall6(n, a, 0, 0, 0, 0, 0); }
__SYSCALL_INLINE __syscall0(long n) { return __syscall6(n, 0, 0, 0, 0, 0, 0); }

// System calls are expensive, so stdio gets the GNU C library's buffer size. The sources of stdio include this file.
#include <stdio.h>
#undef BUFSIZ
#define BUFSIZ 8192
