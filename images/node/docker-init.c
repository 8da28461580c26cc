// Process 1 of a container that was started with --init: docker-init -- COMMAND [ARG...]
// Runs the command, forwards signals to it, reaps orphans, and exits with the command's status.
// It is mounted into any image and is part of every node's snapshot, so it is static and has no C library.
#include <asm/ioctls.h>
#include <asm/unistd.h>
#include <errno.h>
#include <signal.h>
#include <stdint.h>
#include <sys/wait.h>

enum { CANNOT_EXECUTE = 126, NOT_FOUND = 127, KILLED_BY_SIGNAL = 128 };

// Returns -errno on failure.
static long system_call(long number, long a, long b, long c, long d) {
  long result;
  __asm__ volatile("int $0x80" : "=a"(result) : "a"(number), "b"(a), "c"(b), "d"(c), "S"(d) : "memory");
  return result;
}

static _Noreturn void exit_with(int code) {
  for (;;) system_call(__NR_exit, code, 0, 0, 0);
}

// The length up to `stop`, or up to the end.
static long span(const char *text, char stop) {
  long length = 0;
  while (text[length] && text[length] != stop) length++;
  return length;
}

static void print_error(const char *text) { system_call(__NR_write, 2, (long)text, span(text, 0), 0); }

static char *append(char *to, const char *text, long length) {
  while (length--) *to++ = *text++;
  *to = 0;
  return to;
}

static const char *search_path(char **environment) {
  for (; *environment; environment++) {
    const char *entry = *environment, *prefix = "PATH=";
    while (*prefix && *entry == *prefix) entry++, prefix++;
    if (!*prefix) return entry;
  }
  return "/bin:/usr/bin";
}

// As in execvp(3), the shell runs a file without "#!". That uses the slot before `argv`. Returns errno.
static int execute_file(char *path, char **argv, char **environment) {
  int error = -system_call(__NR_execve, (long)path, (long)argv, (long)environment, 0);
  if (error != ENOEXEC) return error;
  char *name = argv[0];
  argv[-1] = "/bin/sh";
  argv[0] = path;
  system_call(__NR_execve, (long)argv[-1], (long)(argv - 1), (long)environment, 0);
  argv[0] = name;
  return error;
}

// Returns errno.
static int execute(char **argv, char **environment) {
  char *name = argv[0];
  long name_length = span(name, '/');
  if (name[name_length]) return execute_file(name, argv, environment);

  int error = ENOENT;
  for (const char *directory = search_path(environment);; directory++) {
    char path[4096];
    long length = span(directory, ':');
    if (length + name_length + 2 <= (long)sizeof path) {
      char *end = append(path, directory, length);
      if (length) end = append(end, "/", 1);
      append(end, name, name_length);
      int result = execute_file(path, argv, environment);
      if (result != ENOENT && result != ENOTDIR) error = result;
    }
    directory += length;
    if (!*directory) return error;
  }
}

static _Noreturn void run_command(char **argv, char **environment, uint64_t signal_mask) {
  // In a foreground process group of its own, it gets the terminal's signals once, and not again from process 1.
  long group = system_call(__NR_getpid, 0, 0, 0, 0);
  system_call(__NR_setpgid, 0, 0, 0, 0);
  system_call(__NR_ioctl, 0, TIOCSPGRP, (long)&group, 0);
  system_call(__NR_rt_sigprocmask, SIG_SETMASK, (long)&signal_mask, 0, sizeof signal_mask);

  int error = execute(argv, environment);
  print_error("docker-init: exec ");
  print_error(argv[0]);
  if (error == ENOENT) print_error(" failed: No such file or directory\n");
  else print_error(error == EACCES ? " failed: Permission denied\n" : " failed\n");
  exit_with(error == ENOENT ? NOT_FOUND : CANNOT_EXECUTE);
}

// Exits if the command is among the processes that have ended.
static void reap(long command) {
  int status = 0;
  for (long pid; (pid = system_call(__NR_wait4, -1, (long)&status, WNOHANG, 0)) > 0;)
    if (pid == command) exit_with(WIFSIGNALED(status) ? KILLED_BY_SIGNAL + WTERMSIG(status) : WEXITSTATUS(status));
}

// The kernel leaves argc, argv and the environment on the stack.
__asm__(".globl _start\n_start: push %esp\ncall start");

_Noreturn void start(long *stack) {
  long argc = stack[0];
  char **argv = (char **)(stack + 1);
  if (argc < 3) {
    print_error("usage: docker-init -- COMMAND [ARG...]\n");
    exit_with(1);
  }

  // Process 1 receives a signal only if it handles or blocks it.
  uint64_t all = ~0ULL, original = 0;
  system_call(__NR_rt_sigprocmask, SIG_SETMASK, (long)&all, (long)&original, sizeof all);
  long command = system_call(__NR_fork, 0, 0, 0, 0);
  if (command == 0) run_command(argv + 2, argv + argc + 1, original);
  if (command < 0) {
    print_error("docker-init: fork failed\n");
    exit_with(1);
  }

  for (;;) {
    long number = system_call(__NR_rt_sigtimedwait, (long)&all, 0, 0, sizeof all);
    if (number == SIGCHLD) reap(command);
    else if (number > 0) system_call(__NR_kill, command, number, 0, 0);
  }
}
