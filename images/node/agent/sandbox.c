// "sandbox": the namespaces that a pod's containers share, held by files so that no process is needed for them.
//
// Keys: dir hostname hostnetwork(1) sharepid(1) ip (cidr) gateway link (host end of the veth) bridge mtu sysctl* ("net/ipv4/x=v").
// Makes dir/net (unless hostnetwork), dir/uts, dir/ipc. RESULT "ok" "pid" N: the process that holds a shared pid namespace, or 0.
//
// Invariant: the agent itself enters the namespaces to set them up, which saves a process, and is back in its own before it does anything else.
#include "agent.h"
#include <sched.h>
#include <signal.h>
#include <sys/mount.h>
#include <sys/wait.h>

// What was being done when making the namespaces failed.
static char doing[320];

static int set_sysctl(const char *assignment) {
  char path[300];
  const char *equals = strchr(assignment, '=');
  if (!equals || snprintf(path, sizeof path, "/proc/sys/%.*s", (int)(equals - assignment), assignment) >= (int)sizeof path) return -EINVAL;
  int r = write_file(path, equals + 1, strlen(equals + 1), 0644);
  if (r < 0) snprintf(doing, sizeof doing, "write %s", path);
  return r;
}

static const struct {
  const char *name;
  int flag;
} kinds[] = {{"uts", CLONE_NEWUTS}, {"ipc", CLONE_NEWIPC}, {"net", CLONE_NEWNET}};

static int keep_namespace(const char *dir, const char *kind) {
  char from[64], to[300];
  snprintf(from, sizeof from, "/proc/self/ns/%s", kind);
  snprintf(to, sizeof to, "%s/%s", dir, kind);
  int fd = open(to, O_CREAT | O_WRONLY | O_CLOEXEC, 0444);
  if (fd < 0) return -errno;
  close(fd);
  return mount(from, to, NULL, MS_BIND, NULL) < 0 ? -errno : 0;
}

static int own_namespace(const char *kind) {
  char path[64];
  snprintf(path, sizeof path, "/proc/self/ns/%s", kind);
  return open(path, O_RDONLY | O_CLOEXEC);
}

static void return_to(int namespace) {
  if (setns(namespace, 0) < 0) abort();
  close(namespace);
}

// Network namespaces that nobody has used yet. Making one is most of a sandbox's work, so it is done ahead, when no sandbox was asked for for a while.
enum { SPARES = 4, QUIET_MS = 1000 };
static int spares[SPARES], spare_count;
static struct timer replenishing;

static int enter_new_network(void) {
  if (unshare(CLONE_NEWNET) < 0) return -errno;
  write_file("/proc/sys/net/ipv4/ip_unprivileged_port_start", "0", 1, 0644);
  write_file("/proc/sys/net/ipv4/ping_group_range", "0 2147483647", 12, 0644);
  return link_up("lo");
}

static bool make_spare(void) {
  int home = spare_count < SPARES ? own_namespace("net") : -1;
  if (home < 0) return false;
  int made = enter_new_network() < 0 ? -1 : own_namespace("net");
  return_to(home);
  if (made >= 0) spares[spare_count++] = made;
  return made >= 0;
}

void make_spare_networks(void) {
  while (make_spare()) {}
}

static void replenish(struct timer *t) {
  if (make_spare()) timer_start(t, QUIET_MS, replenish, NULL);
}

static int enter_unused_network(void) {
  timer_start(&replenishing, QUIET_MS, replenish, NULL);
  if (!spare_count) return enter_new_network();
  int spare = spares[--spare_count];
  int r = setns(spare, CLONE_NEWNET) < 0 ? -errno : 0;
  close(spare);
  return r;
}

// Takes the agent into new namespaces of the first `count` kinds, sets them up and keeps them in `dir`.
static int enter_new(const struct list *l, const char *dir, int count) {
  const char *hostname = list_get(l, "hostname");
  int flags = 0, r = 0;
  for (int i = 0; i < count; i++) flags |= kinds[i].flag;
  if (unshare(flags & ~CLONE_NEWNET) < 0 || (hostname && sethostname(hostname, strlen(hostname)) < 0)) return -errno;
  if (flags & CLONE_NEWNET) r = enter_unused_network();
  for (int i = 1; !r && i + 1 < l->count; i += 2)
    if (!strcmp(l->item[i], "sysctl")) r = set_sysctl(l->item[i + 1]);
  for (int i = 0; !r && i < count; i++) r = keep_namespace(dir, kinds[i].name);
  return r;
}

// The first process of a new pid namespace, or -errno.
static pid_t start_pause(void) {
  int home = own_namespace("pid");
  if (home < 0) return -errno;
  pid_t pid = unshare(CLONE_NEWPID) < 0 ? -1 : vfork();
  if (pid == 0) {
    sigset_t none;
    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, NULL);
    execl("/init", "/pause", NULL);
    _exit(127);
  }
  if (pid < 0) pid = -errno;
  return_to(home);
  return pid;
}

// The pid that holds a shared pid namespace, 0 without one, or -errno.
static pid_t make_namespaces(const struct list *l, const char *dir, int count) {
  int home[3], opened = 0;
  while (opened < count && (home[opened] = own_namespace(kinds[opened].name)) >= 0) opened++;
  int r = opened < count ? -errno : enter_new(l, dir, count);
  if (!r && list_number(l, "sharepid", 0)) r = start_pause();
  while (opened) return_to(home[--opened]);
  return r;
}

struct addressing {
  const char *ip, *gateway;
};
static int address_pod(void *argument) {
  struct addressing *a = argument;
  int r = link_up("eth0");
  if (r == 0) r = address_add("eth0", a->ip);
  if (r == 0 && a->gateway) r = route_add("0.0.0.0/0", a->gateway);
  return r;
}

static int connect_pod(const struct list *l, const char *dir) {
  char path[300];
  const char *link = list_get(l, "link"), *bridge = list_get(l, "bridge");
  struct addressing a = {list_get(l, "ip"), list_get(l, "gateway")};
  if (!link || !a.ip || !bridge) return -EINVAL;
  snprintf(path, sizeof path, "%s/net", dir);
  int netns = open(path, O_RDONLY | O_CLOEXEC);
  if (netns < 0) return -errno;
  int r = create_pod_link(netns, link, bridge, list_number(l, "mtu", 1500));
  close(netns);
  return r < 0 ? r : with_network(path, address_pod, &a);
}

void open_sandbox(uint32_t id, const struct list *l) {
  const char *dir = list_get(l, "dir");
  bool host_network = list_number(l, "hostnetwork", 0);
  int r = dir ? make_directories(dir, 0755) : -EINVAL;
  if (r < 0) return stream_error_id(id, -r, "sandbox directory");
  strcpy(doing, "sandbox namespaces");
  pid_t pid = make_namespaces(l, dir, host_network ? 2 : 3);
  if (pid < 0) return stream_error_id(id, -pid, doing);
  if (!host_network && (r = connect_pod(l, dir)) < 0) {
    if (pid > 0 && kill(pid, SIGKILL) == 0) waitpid(pid, NULL, 0);
    return stream_error_id(id, -r, "sandbox network");
  }
  static const struct operation none;
  char number[12];
  snprintf(number, sizeof number, "%d", pid);
  stream_result(stream_new(id, &none, NULL), "ok", "pid", number, NULL);
}
