// Starts an ordinary container without crun, whose loading and parsing cost the emulated processor twice what the start itself does. The page says in keys what the
// bundle's specification says (src/nodes/v86/containers/launch.ts).
//
// Keys: bundle cgroup set* ("memory.max=1") join* (files of namespaces) mask* lock* (paths) oom readonly(1), those of a process (exec.c), and for each mount in order
// from, type ("bind" or a file system), flags, data, to. deny* ("NUMBER ERRNO FLAGS") are the rules of a seccomp filter.
// Invariants: the program runs with all of that or not at all; what fails here is left to crun, which has the words for it; a mount's place is looked for only once the
// container's root is the root, so no link of the image leads out of it.
#include "container.h"
#include <linux/bpf.h>
#include <linux/filter.h>
#include <linux/sched.h>
#include <linux/seccomp.h>
#include <sched.h>
#include <signal.h>
#include <stddef.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>

#define EACH(l, key, value) \
  for (int i = 1; i + 1 < (l)->count; i += 2) \
    for (const char *value = (l)->item[i + 1]; value && *(l)->item[i] == *key && !strcmp((l)->item[i], key); value = NULL)

static const struct {
  const char *path;
  int major, minor;
} devices[] = {{"/dev/null", 1, 3}, {"/dev/zero", 1, 5}, {"/dev/full", 1, 7}, {"/dev/random", 1, 8}, {"/dev/urandom", 1, 9}, {"/dev/tty", 5, 0}};
#define DEVICES (int)(sizeof devices / sizeof *devices)

// The filter of a container's cgroup: any device may be made; those above, /dev/ptmx, terminals and /dev/net/tun may be opened.
static int device_filter(void) {
  static int loaded = -1;
  if (loaded >= 0) return loaded;
  struct bpf_insn code[64];
  int n = 0;
#define PUT(op, to, from, offset, value) code[n++] = (struct bpf_insn){op, to, from, offset, value}
#define END_UNLESS(test, value, verdict) PUT(BPF_JMP | test | BPF_K, 2, 0, 2, value), PUT(BPF_ALU64 | BPF_MOV | BPF_K, 0, 0, 0, verdict), PUT(BPF_JMP | BPF_EXIT, 0, 0, 0, 0)
  PUT(BPF_LDX | BPF_MEM | BPF_W, 2, 1, 0, 0); // access << 16 | type
  PUT(BPF_ALU | BPF_RSH | BPF_K, 2, 0, 0, 16);
  END_UNLESS(BPF_JNE, BPF_DEVCG_ACC_MKNOD, 1);
  PUT(BPF_LDX | BPF_MEM | BPF_W, 2, 1, 0, 0);
  PUT(BPF_ALU | BPF_AND | BPF_K, 2, 0, 0, 0xffff);
  END_UNLESS(BPF_JEQ, BPF_DEVCG_DEV_CHAR, 0);
  PUT(BPF_LDX | BPF_MEM | BPF_W, 2, 1, 4, 0); // major
  END_UNLESS(BPF_JNE, 136, 1);
  PUT(BPF_LDX | BPF_MEM | BPF_W, 3, 1, 8, 0); // minor, which has 20 bits
  PUT(BPF_ALU | BPF_LSH | BPF_K, 2, 0, 0, 20);
  PUT(BPF_ALU | BPF_OR | BPF_X, 2, 3, 0, 0);
  for (int i = 0; i < DEVICES; i++) END_UNLESS(BPF_JNE, devices[i].major << 20 | devices[i].minor, 1);
  END_UNLESS(BPF_JNE, 5 << 20 | 2, 1);
  END_UNLESS(BPF_JNE, 10 << 20 | 200, 1);
  PUT(BPF_ALU64 | BPF_MOV | BPF_K, 0, 0, 0, 0);
  PUT(BPF_JMP | BPF_EXIT, 0, 0, 0, 0);
  union bpf_attr program;
  memset(&program, 0, sizeof program);
  program.prog_type = BPF_PROG_TYPE_CGROUP_DEVICE, program.insn_cnt = n, program.insns = (uintptr_t)code, program.license = (uintptr_t) "Apache-2.0";
  return loaded = syscall(SYS_bpf, BPF_PROG_LOAD, &program, sizeof program);
}

static bool set(int cgroup, const char *assignment) {
  char name[64];
  const char *value = strchr(assignment, '=') + 1;
  snprintf(name, sizeof name, "%.*s", (int)(value - assignment - 1), assignment);
  int fd = openat(cgroup, name, O_WRONLY | O_CLOEXEC);
  bool done = fd >= 0 && write(fd, value, strlen(value)) > 0;
  if (fd >= 0) close(fd);
  return done;
}

// The container's cgroup with its limits, open; or -1.
static int make_cgroup(const struct list *l) {
  char path[600];
  snprintf(path, sizeof path, "/sys/fs/cgroup%s", list_get(l, "cgroup"));
  if (make_directories(path, 0755) < 0) return -1;
  int cgroup = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (cgroup < 0) return -1;
  union bpf_attr filter;
  memset(&filter, 0, sizeof filter);
  filter.target_fd = cgroup, filter.attach_bpf_fd = device_filter(), filter.attach_type = BPF_CGROUP_DEVICE, filter.attach_flags = BPF_F_ALLOW_MULTI;
  bool done = set(cgroup, "../cgroup.subtree_control=+cpu +memory +pids +io") && syscall(SYS_bpf, BPF_PROG_ATTACH, &filter, sizeof filter) == 0;
  EACH(l, "set", assignment) done = done && set(cgroup, assignment);
  if (done) return cgroup;
  close(cgroup);
  return -1;
}

// Makes the directory or the file that something is mounted on.
static bool make_place(const char *path, bool directory) {
  if (access(path, F_OK) == 0) return true;
  if (directory) return make_directories(path, 0755) == 0;
  char *parent = strndup(path, strrchr(path, '/') - path);
  return (!*parent || make_directories(parent, 0755) == 0) && mknod(path, S_IFREG | 0644, 0) == 0;
}

static bool lock(int at, const char *path, int flags) {
  struct mount_attr readonly = {.attr_set = MOUNT_ATTR_RDONLY};
  return mount_setattr(at, path, flags, &readonly, sizeof readonly) == 0;
}

static bool bind(int tree, const char *to, unsigned long flags) {
  struct stat st;
  return fstat(tree, &st) == 0 && make_place(to, S_ISDIR(st.st_mode)) && (!(flags & MS_RDONLY) || lock(tree, "", AT_EMPTY_PATH)) &&
         move_mount(tree, "", AT_FDCWD, to, MOVE_MOUNT_F_EMPTY_PATH | MOVE_MOUNT_T_SYMLINKS) == 0 && close(tree) == 0;
}

static bool fill_dev(void) {
  static const char *links[][2] = {{"/proc/self/fd", "/dev/fd"},       {"/proc/self/fd/0", "/dev/stdin"}, {"/proc/self/fd/1", "/dev/stdout"},
                                   {"/proc/self/fd/2", "/dev/stderr"}, {"/proc/kcore", "/dev/core"},      {"pts/ptmx", "/dev/ptmx"}};
  bool done = true;
  mode_t mask = umask(0);
  for (int i = 0; i < DEVICES; i++) done = done && mknod(devices[i].path, S_IFCHR | 0666, makedev(devices[i].major, devices[i].minor)) == 0;
  for (size_t i = 0; i < sizeof links / sizeof *links; i++) done = done && symlink(links[i][0], links[i][1]) == 0;
  umask(mask);
  return done;
}

// In a mount namespace of its own: makes the bundle's rootfs the root, with all that is mounted in it.
static bool enter_root(const struct list *l) {
  int *trees = calloc(l->count, sizeof *trees);
  if (mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL) < 0) return false;
  EACH(l, "from", from)
    if (!strcmp(l->item[i + 3], "bind") && (trees[i] = open_tree(AT_FDCWD, from, OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC | AT_RECURSIVE)) < 0) return false;
  if (chdir(list_get(l, "bundle")) < 0 || chdir("rootfs") < 0 || syscall(SYS_pivot_root, ".", ".") < 0 || umount2(".", MNT_DETACH) < 0 || chdir("/") < 0) return false;
  EACH(l, "from", from) {
    const char *type = l->item[i + 3], *data = l->item[i + 7], *to = l->item[i + 9];
    unsigned long flags = strtoul(l->item[i + 5], NULL, 10);
    if (!strcmp(type, "bind") ? !bind(trees[i], to, flags) : !make_place(to, true) || mount(from, to, type, flags, data) < 0) return false;
  }
  if (!fill_dev()) return false;
  EACH(l, "mask", path) {
    struct stat st;
    if (stat(path, &st) == 0 && (S_ISDIR(st.st_mode) ? mount("tmpfs", path, "tmpfs", MS_RDONLY, "size=0k") : mount("/dev/null", path, NULL, MS_BIND, NULL)) < 0) return false;
  }
  EACH(l, "lock", path)
    if (mount(path, path, NULL, MS_BIND | MS_REC, NULL) < 0 ? errno != ENOENT : !lock(AT_FDCWD, path, 0)) return false;
  return make_place(list_get(l, "cwd"), true) && (!list_number(l, "readonly", 0) || lock(AT_FDCWD, "/", 0));
}

static bool settle(const struct list *l, const int *streams) {
  const char *oom = list_get(l, "oom");
  int fd = open("/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC);
  if (fd < 0 || write(fd, oom, strlen(oom)) < 0 || close(fd) < 0) return false;
  EACH(l, "join", path)
    if ((fd = open(path, O_RDONLY | O_CLOEXEC)) < 0 || setns(fd, 0) < 0 || close(fd) < 0) return false;
  // programs open /dev/stdout anew
  for (int i = 0; i < 3; i++) {
    struct stat st;
    if (fstat(streams[i], &st) == 0 && S_ISFIFO(st.st_mode) && fchown(streams[i], list_number(l, "uid", 0), list_number(l, "gid", 0)) < 0) return false;
  }
  return setsid() >= 0 && enter_root(l);
}

// Each rule makes a system call fail: always, or if its first argument has one of the flags. The kernel supports only i386, so the architecture needs no check.
// This runs before privileges are dropped, because installing a filter without no_new_privs requires CAP_SYS_ADMIN.
static bool install_seccomp(const struct list *l) {
  if (!list_get(l, "deny")) return true;
  struct sock_filter load_number = BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr));
  struct sock_filter *code = calloc(3 * l->count, sizeof *code); // a rule is two items and at most five instructions
  if (!code) return false;
  int n = 0;
  code[n++] = load_number;
  EACH(l, "deny", rule) {
    char *rest;
    uint32_t number = strtoul(rule, &rest, 10), error = strtoul(rest, &rest, 10), flags = strtoul(rest, NULL, 10);
    code[n++] = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, number, 0, flags ? 4 : 1);
    if (flags) {
      code[n++] = (struct sock_filter)BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, args));
      code[n++] = (struct sock_filter)BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, flags, 0, 1);
    }
    code[n++] = (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | error);
    if (flags) code[n++] = load_number;
  }
  code[n++] = (struct sock_filter)BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW);
  return syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, 0, &(struct sock_fprog){n, code}) == 0;
}

pid_t launch(const struct list *l, const int *streams, int report) {
  int cgroup = make_cgroup(l);
  if (cgroup < 0) return -1;
  struct clone_args birth = {.flags = CLONE_NEWPID | CLONE_NEWNS | CLONE_NEWCGROUP | CLONE_INTO_CGROUP, .exit_signal = SIGCHLD, .cgroup = cgroup};
  pid_t pid = syscall(SYS_clone3, &birth, sizeof birth);
  close(cgroup);
  if (pid != 0) return pid;
  if (!settle(l, streams) || !install_seccomp(l)) report_failure(report, "launch");
  run_program(l, streams, report);
}
