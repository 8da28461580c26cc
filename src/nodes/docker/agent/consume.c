// "consume HOST_PID PID BYTES MICROSECONDS": uses memory and CPU time in the cgroups of a container's process, on behalf of its hosted program.
// Prints a newline once the memory is resident and the CPU time is spent, and holds the memory until it is killed.
#include "agent.h"
#include "hosted.h"
#include <signal.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <time.h>

// Each line of /proc/PID/cgroup is ID:CONTROLLERS:PATH. With cgroup v2 there is one line, without controllers.
static bool join_cgroups(const char *host_pid, const char *pid) {
  char path[4608], line[4096];
  snprintf(path, sizeof path, "/proc/%s/cgroup", pid);
  FILE *cgroups = fopen(path, "re");
  bool joined = false;
  while (cgroups && fgets(line, sizeof line, cgroups)) {
    char *rest = line;
    strsep(&rest, ":");
    const char *controllers = strsep(&rest, ":"), *cgroup = strsep(&rest, "\n");
    if (!cgroup) continue;
    snprintf(path, sizeof path, "/proc/%s/root/sys/fs/cgroup/%s%s/cgroup.procs", host_pid, controllers, cgroup);
    int fd = open(path, O_WRONLY | O_CLOEXEC);
    if (fd < 0) continue;
    if (write(fd, "0", 1) == 1) joined = true;
    close(fd);
  }
  return joined;
}

static int64_t cpu_microseconds(void) {
  struct timespec t;
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &t);
  return (int64_t)t.tv_sec * 1000000 + t.tv_nsec / 1000;
}

int consume_in(char **argv) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (!join_cgroups(argv[0], argv[1])) return 1;
  size_t bytes = strtoull(argv[2], NULL, 10);
  int64_t end = cpu_microseconds() + strtoll(argv[3], NULL, 10);
  if (bytes && mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_POPULATE, -1, 0) == MAP_FAILED) return 1;
  while (cpu_microseconds() < end) {}
  if (write(1, "\n", 1) < 0) return 1;
  for (;;) pause();
}
