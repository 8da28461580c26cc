// The node's agent (images/node/agent) on a Docker host: process 1 of a sandbox, and the same operations over standard input and output ("serve"),
// which the engine's exec carries. Unlike the port of a virtual machine, that is a byte stream with its own back pressure, so input is not acknowledged.
//
// "wire" is the node's end of the cluster's Ethernet: the frames of a TAP device over standard input and output, each as u32 length | frame, after an empty one that
// says that the device is there. It stays when the program ends, with its addresses and routes: frames are lost then, as on a cut wire.
#define main guest_main
#include "../../../../images/node/agent/main.c"
#undef main
#include "hosted.h"
#include "pod-network.h"
#include "self-test.h"
#include "volumes.h"
#include <linux/capability.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <poll.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>

// A stream's largest window (bulkWindow in src/nodes/machine/agent-stream.ts), so that one stream never congests the link.
#define PIPE_BYTES (1024 * 1024)
#define BATCH_BYTES (128 * 1024)

static void input_ready(struct watch *w, uint32_t events) {
  (void)events;
  static uint8_t bytes[WINDOW];
  ssize_t n = read(w->fd, bytes, sizeof bytes);
  if (n > 0) link_receive(bytes, n);
  else if (n == 0 || errno != EAGAIN) _exit(0); // nobody listens any more
}

static void write_output(struct watch *w, uint32_t events) {
  (void)events;
  if (!buffer_length(&output)) return;
  ssize_t n = write(w->fd, output.data + output.start, buffer_length(&output));
  if (n > 0) output.start += n; // buffer_consume would free the memory after each batch
  else if (errno != EAGAIN) _exit(0);
  watch_set(w, buffer_length(&output) ? EPOLLOUT : 0);
}

// With a `root`, no path or symlink leads out of that directory.
static void serve(const char *root) {
  if (root && (chroot(root) < 0 || chdir("/") < 0)) _exit(1);
  signal(SIGPIPE, SIG_IGN);
  umask(022);
  set_nonblocking(0);
  set_nonblocking(1);
  if (!root) fcntl(1, F_SETPIPE_SZ, PIPE_BYTES); // only for speed, so it may fail
  epoll = epoll_create1(EPOLL_CLOEXEC);
  sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, SIGCHLD);
  sigprocmask(SIG_BLOCK, &set, NULL);
  struct watch signals;
  watch_add(&signals, signalfd(-1, &set, SFD_NONBLOCK | SFD_CLOEXEC), EPOLLIN, reap, NULL);
  struct watch input, writable = {.fd = 1, .ready = write_output};
  watch_add(&input, 0, EPOLLIN, input_ready, NULL);
  for (size_t before = 0;;) {
    int wait = run_timers();
    // Each write wakes every process between here and the client, so it waits while a source delivers full chunks.
    size_t pending = buffer_length(&output);
    if (pending >= before + CHUNK && pending < BATCH_BYTES) wait = 0;
    else write_output(&writable, 0);
    before = buffer_length(&output);
    round_count = epoll_wait(epoll, round_events, 32, wait);
    for (round_at = 0; round_at < round_count; round_at++) {
      struct watch *w = round_events[round_at].data.ptr;
      if (w) w->ready(w, round_events[round_at].events);
    }
    round_count = 0;
  }
}

#define FRAME 2048

static void frames_out(int tap) {
  static uint8_t batch[65536];
  for (struct pollfd waiting = {tap, POLLIN, 0}; poll(&waiting, 1, -1) >= 0;) {
    size_t end = 0;
    for (ssize_t n; end + 4 + FRAME <= sizeof batch && (n = read(tap, batch + end + 4, FRAME)) > 0; end += 4 + n) {
      uint32_t length = n;
      memcpy(batch + end, &length, 4);
    }
    for (ssize_t at = 0, n; at < (ssize_t)end; at += n)
      if ((n = write(1, batch + at, end - at)) <= 0) _exit(0);
  }
  _exit(0);
}

static void wire(const char *name) {
  static uint8_t frame[65536];
  mkdir("/dev/net", 0755);
  mknod("/dev/net/tun", S_IFCHR | 0600, makedev(10, 200));
  int tap = open("/dev/net/tun", O_RDWR | O_NONBLOCK | O_CLOEXEC);
  struct ifreq request = {.ifr_flags = IFF_TAP | IFF_NO_PI};
  strncpy(request.ifr_name, name, IFNAMSIZ - 1);
  // who had the device before may still be ending
  for (int tries = 0; tap < 0 || ioctl(tap, TUNSETIFF, &request) < 0; tries++) {
    if (tap < 0 || errno != EBUSY || tries == 50) {
      dprintf(2, "/dev/net/tun: %s", strerror(errno));
      _exit(1);
    }
    usleep(100000);
  }
  ioctl(tap, TUNSETPERSIST, 1);
  uint32_t length = 0;
  if (write(1, &length, 4) != 4) _exit(0);
  if (!fork()) {
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    frames_out(tap);
  }
  while (fread(&length, 4, 1, stdin) == 1 && length <= sizeof frame && fread(frame, 1, length, stdin) == length)
    if (write(tap, frame, length) < 0) continue; // what the kernel does not take is lost
  _exit(0);
}

// The machine's network is left for an empty one, and with it the right to do so. A pod that shares this process namespace can trace this process, so
// execve must not restore that right.
static void part(void) {
  struct __user_cap_header_struct head = {_LINUX_CAPABILITY_VERSION_3, 0};
  struct __user_cap_data_struct none[2] = {{0}};
  if (unshare(CLONE_NEWNET) < 0 || prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) < 0 || syscall(SYS_capset, &head, none) < 0) _exit(1);
}

static void leave(int number) { _exit(128 + number); }

// In the place of launch.c: containers are the engine's to start.
pid_t launch(const struct list *l, const int *streams, int report) { return (void)l, (void)streams, (void)report, -1; }

int main(int argc, char **argv) {
  if (argc > 0 && !strcmp(argv[0], PLACEHOLDER)) hold_place();
  if (argc > 1 && !strcmp(argv[1], "serve")) serve(argv[2]);
  if (argc > 2 && !strcmp(argv[1], "wire")) wire(argv[2]);
  if (argc > 7 && !strcmp(argv[1], "pod-link")) return pod_link(argv + 2);
  if (argc > 5 && !strcmp(argv[1], "node-link")) return node_link(argv + 2);
  if (argc > 3 && !strcmp(argv[1], "pod-routes")) return pod_routes(argv + 2);
  if (argc > 3 && !strcmp(argv[1], "nftables")) return load_nftables(argv + 2);
  if (argc > 3 && !strcmp(argv[1], "exit")) return exit_placeholder(argv + 2);
  if (argc > 3 && !strcmp(argv[1], "signal")) return send_signal(argv + 2);
  if (argc > 2 && !strcmp(argv[1], "log")) return copy_to_log(argv + 2);
  if (argc > 3 && !strcmp(argv[1], "read")) return read_in_container(argv + 2);
  if (argc > 6 && !strcmp(argv[1], "write")) return write_in_container(argv + 2);
  if (argc > 5 && !strcmp(argv[1], "consume")) return consume_in(argv + 2);
  if (argc > 6 && !strcmp(argv[1], "volume-stat")) return stat_in_volume(argv + 2);
  if (argc > 6 && !strcmp(argv[1], "volume-read")) return read_in_volume(argv + 2);
  if (argc > 5 && !strcmp(argv[1], "volume-group")) return set_volume_group(argv + 2);
  if (argc > 6 && !strcmp(argv[1], "pin")) return pin_mount(argv + 2);
  if (argc > 4 && !strcmp(argv[1], "unpin")) return unpin_mounts(argv + 2);
  if (argc > 3 && !strcmp(argv[1], "self-test")) return self_test(argv + 2);
  if (argc > 1 && !strcmp(argv[1], "alone")) part();
  signal(SIGCHLD, SIG_IGN); // nobody asks for the processes that a shared pid namespace leaves here
  signal(SIGTERM, leave);
  signal(SIGINT, leave);
  for (;;) pause();
}
