// Acts on files that pods can change at any moment. Upstream: pkg/volume/util/subpath.
//
// A file is named by HOST_PID ROOT VOLUME PATH. ROOT is a directory or file of that process's mount namespace that no pod can replace. VOLUME must resolve beneath ROOT, and PATH beneath VOLUME.
// Invariant: below ROOT, the kernel follows no symlink and no "..", and a name is resolved only once.
#include "agent.h"
#include "volumes.h"
#include <dirent.h>
#include <ftw.h>
#include <libgen.h>
#include <limits.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/syscall.h>

// As in storage/volume-files.ts.
#define EXIT_ESCAPES 3
#define EXIT_MISSING 4
#define MAX_DEPTH 256
#define MAX_SYMLINKS 40
// Of linux/mount.h, which conflicts with sys/mount.h.
#define OPEN_TREE_CLONE 1
#define MOVE_MOUNT_F_EMPTY_PATH 4

// Exits if `result` is negative.
static int must(int result, const char *what) {
  if (result >= 0) return result;
  int error = errno;
  fprintf(stderr, "%s: %s", what, strerror(error));
  exit(error == EXDEV ? EXIT_ESCAPES : error == ENOENT ? EXIT_MISSING : 1);
}

static void fail(int error, const char *what) {
  errno = error;
  must(-1, what);
}

static mode_t mode_of(int fd) {
  struct stat status;
  must(fstat(fd, &status), "stat");
  return status.st_mode;
}

// Opens `path` with O_PATH, like openat2 with RESOLVE_BENEATH, which needs Linux 5.6. If `create` is the mode of a directory, missing directories are created.
// If it is that of a regular file, a missing last component is.
static int open_beneath(int root, const char *path, mode_t create) {
  int opened[MAX_DEPTH] = {root}, depth = 0, symlinks = 0;
  char *rest = strdup(path);
  for (char *name; (name = strsep(&rest, "/"));) {
    if (!*name || !strcmp(name, ".")) continue;
    if (!strcmp(name, "..")) {
      if (depth == 0) fail(EXDEV, path);
      close(opened[depth--]);
      continue;
    }
    bool is_created = S_ISDIR(create) || (S_ISREG(create) && !rest);
    int fd = openat(opened[depth], name, O_PATH | O_NOFOLLOW);
    if (fd < 0 && errno == ENOENT && is_created) {
      int result = S_ISDIR(create) ? mkdirat(opened[depth], name, create) : mknodat(opened[depth], name, create, 0);
      if (result == 0 || errno == EEXIST) fd = openat(opened[depth], name, O_PATH | O_NOFOLLOW);
    }
    if (!S_ISLNK(mode_of(must(fd, path)))) {
      if (++depth == MAX_DEPTH) fail(ENAMETOOLONG, path);
      opened[depth] = fd;
      continue;
    }
    char target[PATH_MAX] = {0};
    must(readlinkat(fd, "", target, sizeof target - 1), path);
    close(fd);
    if (*target == '/') fail(EXDEV, path);
    if (++symlinks > MAX_SYMLINKS) fail(ELOOP, path);
    must(asprintf(&rest, "%s%s%s", target, rest ? "/" : "", rest ? rest : ""), path);
  }
  return opened[depth];
}

// Joins the engine's mount namespace. Afterwards the working directory is /proc/self/fd.
static void enter_host(const char *pid) {
  char path[64];
  snprintf(path, sizeof path, "/proc/%s/ns/mnt", pid);
  int descriptors = must(open("/proc/self/fd", O_RDONLY | O_DIRECTORY), "/proc/self/fd");
  must(setns(must(open(path, O_RDONLY), path), CLONE_NEWNS), "enter the host's mount namespace");
  must(fchdir(descriptors), "chdir");
  umask(0);
}

// A path of the open file itself, whatever has happened to its name.
static const char *path_of(int fd) {
  static char number[16];
  snprintf(number, sizeof number, "%d", fd);
  return number;
}

static int open_volume(char **argv) {
  enter_host(argv[0]);
  return open_beneath(must(open(argv[1], O_PATH), argv[1]), argv[2], 0);
}

// HOST_PID ROOT VOLUME PATH MODE: prints the file's st_mode. If it is missing, creates it with the st_mode MODE, unless that is 0. "inherit" is the volume's.
int stat_in_volume(char **argv) {
  int volume = open_volume(argv);
  mode_t create = strcmp(argv[4], "inherit") ? strtoul(argv[4], NULL, 10) : mode_of(volume);
  printf("%u", mode_of(open_beneath(volume, argv[3], create)));
  return 0;
}

// HOST_PID ROOT VOLUME PATH LIMIT: prints the first bytes of a regular file.
int read_in_volume(char **argv) {
  int found = open_beneath(open_volume(argv), argv[3], 0);
  if (!S_ISREG(mode_of(found))) fail(EINVAL, argv[3]);
  int file = must(open(path_of(found), O_RDONLY | O_NONBLOCK), argv[3]);
  uint8_t bytes[CHUNK];
  for (size_t left = strtoul(argv[4], NULL, 10), n; left > 0; left -= n) {
    n = must(read(file, bytes, left < CHUNK ? left : CHUNK), argv[3]);
    if (n == 0) break;
    fwrite(bytes, 1, n, stdout);
  }
  return 0;
}

// HOST_PID ROOT VOLUME PATH TARGET [TARGET_PID]: bind-mounts the file or directory at TARGET, which it creates along with its parent.
// TARGET is in the mount namespace of TARGET_PID, if that is given, which needs Linux 5.2.
int pin_mount(char **argv) {
  int source = open_beneath(open_volume(argv), argv[3], 0);
  const char *target = argv[4], *target_pid = argv[5];
  if (target_pid) {
    source = must(syscall(SYS_open_tree, source, "", OPEN_TREE_CLONE | AT_EMPTY_PATH | AT_RECURSIVE), "open_tree");
    enter_host(target_pid);
  }
  mkdir(dirname(strdup(target)), 0700); // if that fails, so does the next step
  must(S_ISDIR(mode_of(source)) ? mkdir(target, 0700) : mknod(target, S_IFREG | 0600, 0), target);
  if (target_pid) return must(syscall(SYS_move_mount, source, "", AT_FDCWD, target, MOVE_MOUNT_F_EMPTY_PATH), "move_mount");
  return must(mount(path_of(source), target, NULL, MS_BIND | MS_REC, NULL), "mount");
}

// PID DIRECTORY PREFIX: in the root of that process, removes the mount points whose names start with PREFIX, and the directory once it is empty.
// Outside the engine's mount namespace, Linux removes a mount point and detaches what is mounted on it. This is not recursive, so it cannot remove a volume's files.
int unpin_mounts(char **argv) {
  char *path;
  must(asprintf(&path, "/proc/%s/root%s", argv[0], argv[1]), argv[1]);
  DIR *directory = opendir(path);
  if (!directory) return errno == ENOENT ? 0 : must(-1, path);
  for (struct dirent *entry; (entry = readdir(directory));) {
    const char *name = entry->d_name;
    if (*name == '.' || strncmp(name, argv[2], strlen(argv[2]))) continue;
    if (unlinkat(dirfd(directory), name, 0) < 0) must(unlinkat(dirfd(directory), name, AT_REMOVEDIR), name);
  }
  rmdir(path);
  return 0;
}

static gid_t group;

static int share_with_group(const char *path, const struct stat *status, int type, struct FTW *position) {
  (void)position;
  if (type == FTW_NS) return 0;
  mode_t mode = status->st_mode & 07777 & ~S_ISUID;
  if (S_ISDIR(status->st_mode)) mode |= S_ISGID | 0110;
  if (mode & 0111) mode |= 0110;
  bool failed = lchown(path, -1, group) < 0 || (type != FTW_SL && chmod(path, mode | 0660) < 0);
  return failed && errno != ENOENT ? must(-1, path) : 0;
}

// HOST_PID ROOT GID ONLY_IF_NEEDED: applies fsGroup. ROOT becomes the root directory, so a symlink that replaces a file meanwhile stays inside it.
int set_volume_group(char **argv) {
  enter_host(argv[0]);
  must(chroot(argv[1]), argv[1]);
  must(chdir("/"), argv[1]);
  group = strtoul(argv[2], NULL, 10);
  struct stat status;
  must(stat("/", &status), argv[1]);
  if (!strcmp(argv[3], "true") && status.st_gid == group) return 0;
  return must(nftw("/", share_with_group, MAX_DEPTH, FTW_PHYS), argv[1]);
}
