// Program start-up, and the functions that musl implements in assembly on other architectures.

#include <setjmp.h>
#include <signal.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>
#include "libc.h"
#include "syscall.h"

void __wasm_call_ctors(void);
int __main_argc_argv(int argc, char **argv);

uintptr_t __thread_pointer;
static int argc;
static char **argv;

// clang names main after its signature. A main without parameters overrides this definition.
__attribute__((weak)) int __main_void(void) { return __main_argc_argv(argc, argv); }

// `stack` has the layout of Linux's initial stack: argc, argv, envp and auxv.
__attribute__((export_name("start"))) void _start(long *stack) {
  argc = stack[0];
  argv = (char **)(stack + 1);
  __init_libc(argv + argc + 1, argv[0]);
  libc.page_size = 65536;
  __wasm_call_ctors();
  exit(__main_void());
}

// A positive result tells musl that there are no threads, so pthread_create fails and programs do the work themselves.
int __set_thread_area(void *pointer) {
  __thread_pointer = (uintptr_t)pointer;
  return 1;
}

// For posix_spawn, which reports errors through a pipe and so does not need shared memory.
int __clone(int (*child)(void *), void *stack, int flags, void *argument, ...) {
  long pid = __syscall1(SYS_clone, SIGCHLD);
  if (pid == 0) _exit(child(argument));
  return pid;
}

// Only gawk's interactive debugger jumps.
int setjmp(jmp_buf buffer) { return 0; }
void longjmp(jmp_buf buffer, int value) { abort(); }
