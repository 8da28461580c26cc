// Configures pods' network namespaces over netlink, so that the Docker host needs no ip, nft or nsenter. A namespace is named by a process in it.
//
// Invariant: the host's own namespace (that of HOST_PID) is never changed. These subcommands start in the node's namespace.
#include "agent.h"
#include "pod-network.h"
#include <linux/netlink.h>
#include <net/if.h>
#include <sched.h>
#include <sys/socket.h>
#include <sys/stat.h>

#define UNSHARE_TIMEOUT_MS 60000

// Exits if `result` is a negative errno.
static int must(int result, const char *what) {
  if (result >= 0) return result;
  fprintf(stderr, "%s: %s\n", what, strerror(-result));
  exit(1);
}

static int open_namespace(const char *pid) {
  char path[64];
  snprintf(path, sizeof path, "/proc/%s/ns/net", pid);
  int fd = open(path, O_RDONLY | O_CLOEXEC);
  return fd < 0 ? -errno : fd;
}

static int open_host(const char *pid) { return must(open_namespace(pid), "open the host's network namespace"); }

static int enter(int namespace) { return setns(namespace, CLONE_NEWNET) < 0 ? -errno : 0; }

// -EAGAIN for a sandbox that has only just started and is still in the host's namespace.
static int enter_pod(int host, const char *pid) {
  int pod = open_namespace(pid);
  if (pod < 0) return pod;
  struct stat a, b;
  int result = fstat(host, &a) < 0 || fstat(pod, &b) < 0 ? -errno : a.st_ino == b.st_ino ? -EAGAIN : enter(pod);
  close(pod);
  return result;
}

static void await_pod(int host, const char *pid) {
  int result;
  for (int64_t deadline = now_ms() + UNSHARE_TIMEOUT_MS; (result = enter_pod(host, pid)) == -EAGAIN && now_ms() < deadline;) usleep(2000);
  must(result, "enter the pod's network namespace");
}

// The container's /proc/sys is read-only. Through the host's, too, net.* settings apply to the writer's own namespace.
static void set_sysctl(const char *host_pid, const char *name, const char *value) {
  char path[512];
  snprintf(path, sizeof path, "/proc/%s/root/proc/sys/%s", host_pid, name);
  must(write_file(path, value, strlen(value), 0644), name);
}

// HOST_PID PID VETH MAC ADDRESS GATEWAY [SYSCTL VALUE]...: links the pod to the node, and configures the pod's end. Can be repeated.
int pod_link(char **argv) {
  char *host_pid = argv[0], *pid = argv[1], *veth = argv[2], *mac = argv[3], *address = argv[4], *gateway = argv[5];
  int node = must(open_namespace("self"), "open the node's network namespace");
  await_pod(open_host(host_pid), pid);
  if (!if_nametoindex("eth0")) {
    int pod = must(open_namespace("self"), "open the pod's network namespace");
    must(enter(node), "enter the node's network namespace");
    must(create_veth(veth, pod, "eth0"), "create a veth pair");
    must(enter(pod), "enter the pod's network namespace");
  }
  must(network_verb("mac", &(struct list){3, (char *[]){"mac", "eth0", mac}, NULL}, &(int){0}), mac);
  must(link_up("lo"), "lo");
  must(address_add("eth0", address), address);
  must(link_up("eth0"), "eth0");
  must(route_add(gateway, "eth0"), gateway);
  must(route_add("0.0.0.0/0", gateway), "default route");
  for (char **pair = argv + 6; pair[0] && pair[1]; pair += 2) set_sysctl(host_pid, pair[0], pair[1]);
  return 0;
}

// HOST_PID PID NAME PEER_NAME: creates a veth pair between this node and the node of that process.
int node_link(char **argv) {
  int node = must(open_namespace("self"), "open the node's network namespace");
  must(enter_pod(open_host(argv[0]), argv[1]), "enter the other node's network namespace");
  return must(create_veth(argv[3], node, argv[2]), "create a veth pair");
}

// HOST_PID PID [DESTINATION GATEWAY]...
int pod_routes(char **argv) {
  await_pod(open_host(argv[0]), argv[1]);
  for (char **pair = argv + 2; pair[0] && pair[1]; pair += 2) must(route_add(pair[0], pair[1]), pair[0]);
  return 0;
}

// Returns 0, or the first error and the sequence number of its message. The kernel processes the batch during send, and replies only with errors.
static int send_batch(const struct buffer *batch, uint32_t *sequence) {
  int fd = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_NETFILTER), length = buffer_length(batch);
  if (fd < 0) return -errno;
  setsockopt(fd, SOL_SOCKET, SO_SNDBUFFORCE, &length, sizeof length);
  int result = send(fd, batch->data + batch->start, length, 0) < 0 ? -errno : 0;
  struct {
    struct nlmsghdr head;
    struct nlmsgerr body;
  } reply;
  // ENOBUFS: there were more errors than fit, and the first ones are still queued
  while (result == 0 || result == -ENOBUFS) {
    if (recv(fd, &reply, sizeof reply, MSG_DONTWAIT) >= 0) {
      result = reply.body.error;
      *sequence = reply.head.nlmsg_seq;
    } else if (errno == EAGAIN) break;
    else result = -errno;
  }
  close(fd);
  return result;
}

// HOST_PID PID: sends the nf_tables batch on standard input to that namespace. Prints "SEQUENCE ERROR" if it fails.
int load_nftables(char **argv) {
  struct buffer batch = {0};
  uint8_t bytes[CHUNK];
  for (int n; (n = read(0, bytes, sizeof bytes)) != 0;) buffer_append(&batch, bytes, must(n < 0 ? -errno : n, "read"));
  uint32_t sequence = 0;
  int result = enter_pod(open_host(argv[0]), argv[1]);
  if (result == 0) result = send_batch(&batch, &sequence);
  if (result < 0) printf("%u %s\n", sequence, strerror(-result));
  return 0;
}
