// Acts in a container on behalf of its hosted program. PID is the container's main process.
//
// Invariant: a path is resolved in the container's root, so no symlink leads to a file of the host.
#include "agent.h"
#include "hosted.h"
#include <libgen.h>
#include <linux/capability.h>
#include <poll.h>
#include <signal.h>
#include <sys/stat.h>
#include <sys/syscall.h>

// Carries the exit code. It is ignored by default, so it is harmless before the placeholder waits for it.
#define EXIT_SIGNAL SIGURG
#define RESEND_MS 20
#define READ_LIMIT (1024 * 1024)

static int fail(const char *what) {
  fprintf(stderr, "%s: %s", what, strerror(errno));
  return 1;
}

// A process that has already exited is not an error.
static int fail_unless_gone(const char *what) { return errno == ESRCH || errno == ENOENT ? 0 : fail(what); }

// Becomes readable when the process exits.
static int open_process(const char *pid) { return syscall(SYS_pidfd_open, atoi(pid), 0); }

// Returns the number of bytes copied by one read, or -1.
static ssize_t copy_once(int from, int to) {
  uint8_t bytes[CHUNK];
  ssize_t length = read(from, bytes, sizeof bytes);
  for (ssize_t at = 0, n; at < length; at += n)
    if ((n = write(to, bytes + at, length - at)) < 0) return -1;
  return length;
}

// The container's main process, in place of the image's. Unlike that, it can exit with the program's code, which the engine then stores.
_Noreturn void hold_place(void) {
  signal(SIGCHLD, SIG_IGN);
  sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, EXIT_SIGNAL);
  sigaddset(&set, SIGTERM);
  sigaddset(&set, SIGINT);
  sigprocmask(SIG_BLOCK, &set, NULL);
  for (siginfo_t info;;) {
    int number = sigwaitinfo(&set, &info);
    if (number == SIGTERM || number == SIGINT) _exit(0);
    if (number == EXIT_SIGNAL && info.si_code == SI_QUEUE) _exit(info.si_value.sival_int);
  }
}

// PID CODE: makes a placeholder exit, and waits until it has.
int exit_placeholder(char **argv) {
  struct pollfd process = {open_process(argv[0]), POLLIN, 0};
  if (process.fd < 0) return fail_unless_gone("pidfd_open");
  siginfo_t info = {.si_signo = EXIT_SIGNAL, .si_code = SI_QUEUE};
  info.si_value.sival_int = atoi(argv[1]);
  do {
    if (syscall(SYS_pidfd_send_signal, process.fd, EXIT_SIGNAL, &info, 0) < 0) return fail_unless_gone("signal");
  } while (poll(&process, 1, RESEND_MS) == 0);
  return 0;
}

// PID NUMBER
int send_signal(char **argv) { return kill(atoi(argv[0]), atoi(argv[1])) < 0 ? fail_unless_gone("signal") : 0; }

// PID: prints a newline, then copies standard input to the process's standard output until either ends.
int copy_to_log(char **argv) {
  struct pollfd waiting[] = {{0, POLLIN, 0}, {open_process(argv[0]), POLLIN, 0}};
  if (waiting[1].fd < 0) return fail_unless_gone("pidfd_open");
  char path[64];
  snprintf(path, sizeof path, "/proc/%s/fd/1", argv[0]);
  int log = open(path, O_WRONLY | O_NOCTTY | O_NONBLOCK);
  struct stat status;
  if (log < 0 || fstat(log, &status) < 0) return fail_unless_gone(path);
  // The process may have redirected its output to a file.
  if (!S_ISFIFO(status.st_mode) && !isatty(log)) log = open("/dev/null", O_WRONLY);
  fcntl(log, F_SETFL, 0);
  if (write(1, "\n", 1) < 0) return 1;
  while (poll(waiting, 2, -1) > 0 && !waiting[1].revents && copy_once(0, log) > 0) {}
  return 0;
}

// Keeps only the capabilities for files. Without CAP_SYS_PTRACE, the links in the container's /proc lead to no more privileged process.
static int enter_root(const char *pid) {
  char path[64];
  snprintf(path, sizeof path, "/proc/%s/root", pid);
  uint32_t kept = 1 << CAP_CHOWN | 1 << CAP_DAC_OVERRIDE | 1 << CAP_FOWNER;
  struct __user_cap_header_struct head = {_LINUX_CAPABILITY_VERSION_3, 0};
  struct __user_cap_data_struct capabilities[2] = {{kept, kept, 0}};
  return chroot(path) < 0 || chdir("/") < 0 ? -1 : syscall(SYS_capset, &head, capabilities);
}

// Refuses devices and FIFOs.
static int open_regular(const char *path, int flags) {
  int fd = open(path, flags | O_NOCTTY | O_NONBLOCK, 0600);
  struct stat status;
  if (fd < 0 || fstat(fd, &status) < 0) return -1;
  return S_ISREG(status.st_mode) ? fd : (errno = EINVAL, -1);
}

// PID PATH: prints a file, truncated to READ_LIMIT bytes.
int read_in_container(char **argv) {
  int file = enter_root(argv[0]) < 0 ? -1 : open_regular(argv[1], O_RDONLY);
  if (file < 0) return fail(argv[1]);
  ssize_t n = 0;
  for (size_t total = 0; total < READ_LIMIT && (n = copy_once(file, 1)) > 0;) total += n;
  return n < 0 ? fail(argv[1]) : 0;
}

// PID PATH MODE UID GID: writes standard input to a file, creating its parents.
int write_in_container(char **argv) {
  const char *path = argv[1];
  if (enter_root(argv[0]) < 0) return fail(path);
  make_directories(dirname(strdup(path)), 0755); // if that fails, so does opening the file
  int file = open_regular(path, O_WRONLY | O_CREAT | O_TRUNC);
  if (file < 0 || fchown(file, strtoul(argv[3], NULL, 10), strtoul(argv[4], NULL, 10)) < 0 || fchmod(file, strtoul(argv[2], NULL, 8)) < 0) return fail(path);
  ssize_t n;
  while ((n = copy_once(0, file)) > 0) {}
  return n < 0 ? fail(path) : 0;
}
