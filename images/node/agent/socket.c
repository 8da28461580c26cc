// Creates sockets in a given network namespace, on behalf of a given user.
#include "agent.h"
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sched.h>
#include <sys/fsuid.h>
#include <sys/resource.h>
#include <sys/socket.h>

// Descriptors that sockets may not use, so that a flood of connections cannot keep containers from starting.
#define RESERVED_DESCRIPTORS 256

int with_network(const char *path, int (*work)(void *), void *argument) {
  if (!path || !*path) return work(argument);
  int there = open(path, O_RDONLY | O_CLOEXEC), here = open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC), result = -1;
  if (there >= 0 && here >= 0 && setns(there, CLONE_NEWNET) == 0) {
    result = work(argument);
    int saved = errno;
    setns(here, CLONE_NEWNET);
    errno = saved;
  }
  int saved = errno;
  if (there >= 0) close(there);
  if (here >= 0) close(here);
  errno = saved;
  return result;
}

struct socket_owner socket_owner_of(const struct list *l) { return (struct socket_owner){list_number(l, "uid", 0), list_number(l, "gid", 0)}; }

// A new socket belongs to the file system user and group of its creator.
static void impersonate(struct socket_owner owner, bool on) {
  if (owner.uid) setfsuid(on ? owner.uid : 0);
  if (owner.gid) setfsgid(on ? owner.gid : 0);
}

void reset_on_close(int fd) {
  struct linger none = {.l_onoff = 1};
  setsockopt(fd, SOL_SOCKET, SO_LINGER, &none, sizeof none);
}

static int within_limit(int fd) {
  static struct rlimit limit;
  if (!limit.rlim_cur) getrlimit(RLIMIT_NOFILE, &limit);
  if (fd < 0 || (rlim_t)fd + RESERVED_DESCRIPTORS < limit.rlim_cur) return fd;
  reset_on_close(fd);
  close(fd);
  return errno = EMFILE, -1;
}

struct socket_request {
  int domain, type;
  struct socket_owner owner;
};

static int create_socket(void *argument) {
  struct socket_request *r = argument;
  impersonate(r->owner, true);
  int fd = socket(r->domain, r->type | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  impersonate(r->owner, false);
  return fd;
}

int open_socket(const struct list *l, int domain, int type) {
  struct socket_request request = {domain, type, socket_owner_of(l)};
  int fd = within_limit(with_network(list_get(l, "netns"), create_socket, &request)), yes = 1;
  // Nagle's algorithm would hold a body until its headers are acknowledged. Accepted sockets inherit the option.
  if (fd >= 0 && domain == AF_INET && type == SOCK_STREAM) setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof yes);
  return fd;
}

int accept_socket(int listener, struct socket_owner owner) {
  impersonate(owner, true);
  int fd = accept4(listener, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC);
  impersonate(owner, false);
  return within_limit(fd);
}
