// "consume": a child process that uses memory and CPU time in a container's cgroup, on behalf of a hosted program.
//
// Keys: cgroup bytes cpu (microseconds). STARTED once the memory is resident and the CPU time is spent; the memory is held until CLOSE.
// RESULT "error" with ENOMEM if the child could not allocate or was killed.
#include "agent.h"
#include <linux/sched.h>
#include <signal.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>

struct consumer {
  struct stream *stream;
  struct child child;
  struct watch report;
};

static int64_t cpu_microseconds(void) {
  struct timespec t;
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &t);
  return (int64_t)t.tv_sec * 1000000 + t.tv_nsec / 1000;
}

static _Noreturn void consume(int report, uint64_t bytes, int64_t cpu) {
  dup2(report, 0);
  syscall(SYS_close_range, 1, ~0U, 0); // inherited sockets would otherwise stay open
  if (bytes != (size_t)bytes) _exit(1);
  if (bytes && mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_POPULATE, -1, 0) == MAP_FAILED) _exit(1);
  while (cpu_microseconds() < cpu) {}
  if (write(0, "", 1) < 0) _exit(1);
  for (;;) pause();
}

static void reported(struct watch *w, uint32_t events) {
  if (events & EPOLLIN) stream_started(((struct consumer *)w->owner)->stream, NULL);
  watch_close(w);
}

static void ended(struct child *child, int status) {
  (void)status;
  stream_error(((struct consumer *)child->owner)->stream, ENOMEM, "mmap");
}

static void on_close(struct stream *s) { kill(((struct consumer *)s->state)->child.pid, SIGKILL); }

static void on_free(struct stream *s) {
  struct consumer *c = s->state;
  watch_close(&c->report);
  free(c);
}

static const struct operation consume_operation = {.close = on_close, .free = on_free};

static pid_t fork_into(const char *cgroup) {
  char path[600];
  snprintf(path, sizeof path, "/sys/fs/cgroup%s", cgroup);
  int fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (fd < 0) return -1;
  struct clone_args args = {.flags = CLONE_INTO_CGROUP, .exit_signal = SIGCHLD, .cgroup = fd};
  pid_t pid = syscall(SYS_clone3, &args, sizeof args);
  close(fd);
  return pid;
}

void open_consume(uint32_t id, const struct list *l) {
  int report[2];
  if (pipe2(report, O_CLOEXEC) < 0) {
    stream_error_id(id, errno, "pipe");
    return;
  }
  pid_t pid = fork_into(list_get(l, "cgroup"));
  if (pid == 0) consume(report[1], list_number(l, "bytes", 0), list_number(l, "cpu", 0));
  close(report[1]);
  if (pid < 0) {
    stream_error_id(id, errno, "fork");
    close(report[0]);
    return;
  }
  struct consumer *c = calloc(1, sizeof *c);
  c->stream = stream_new(id, &consume_operation, c);
  child_watch(&c->child, pid, ended, c);
  watch_add(&c->report, report[0], EPOLLIN, reported, c);
}
