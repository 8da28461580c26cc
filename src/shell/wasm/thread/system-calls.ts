// Translates Linux's riscv32 system calls into calls of the kernel. Those not listed fail with ENOSYS.

import { concat, toBytes } from '../../../base/lib/encoding/bytes.ts';
import type { KernelCalls } from '../kernel/calls.ts';
import { AT, direntSize, errno, fail, fileTypes, type Launch, type Location, O } from '../protocol.ts';
import type { Memory } from './memory.ts';

export type Caller = <Name extends keyof KernelCalls>(
  name: Name,
  ...args: Parameters<KernelCalls[Name]>
) => Promise<Awaited<ReturnType<KernelCalls[Name]>>>;

/** Returns a number, nothing for 0, or a promise of either. */
type Handler = (...args: number[]) => unknown;

// biome-ignore format: a table
const SYS = {
  getcwd: 17, dup: 23, dup3: 24, fcntl: 25, ioctl: 29, mknodat: 33, mkdirat: 34, unlinkat: 35, symlinkat: 36, linkat: 37,
  ftruncate: 46, faccessat: 48, chdir: 49, fchdir: 50, fchmod: 52, fchmodat: 53, fchownat: 54, fchown: 55, openat: 56,
  close: 57, pipe2: 59, getdents: 61, llseek: 62, read: 63, write: 64, readv: 65, writev: 66, pread: 67, readlinkat: 78,
  fsync: 82, fdatasync: 83, exit: 93, exit_group: 94, waitid: 95, set_tid_address: 96, sched_getaffinity: 123, kill: 129,
  tkill: 130, sigaction: 134, sigprocmask: 135, getgroups: 158, uname: 160, sethostname: 161, umask: 166, getpid: 172,
  getppid: 173, getuid: 174, geteuid: 175, getgid: 176, getegid: 177, gettid: 178, sysinfo: 179, clone: 220, execve: 221,
  prlimit: 261, renameat2: 276, getrandom: 278, statx: 291, clock_gettime: 403, clock_settime: 404, clock_nanosleep: 407,
  utimensat: 412, ppoll: 414, faccessat2: 439, fchmodat2: 452, socket: 198,
};
const TCGETS = 0x5401;
const TIOCGWINSZ = 0x5413;
const UTIME_NOW = 2 ** 30 - 1;
const UTIME_OMIT = 2 ** 30 - 2;
const SIGCHLD = 17;
const CLD_EXITED = 1;
const CLD_KILLED = 2;
const P_PID = 1;
const WNOHANG = 1;
const F_DUPFD = 0;
const RENAME_NOREPLACE = 1;
/** The sizes of C structures, in bytes. */
const sizeOf = { termios: 36, pollfd: 8, statx: 256, siginfo: 128, sigaction: 16, sigset: 8, timespec: 16 };
/** The offsets of the fields of C structures, in bytes. */
const offsetOf = {
  pollfd: { events: 4, revents: 6 },
  statx: { ino: 32, atime: 64, ctime: 96, mtime: 112, dev: 136 },
  dirent: { reclen: 16, name: 19 },
  timespec: { nsec: 8 },
};
const STATX_BASIC_STATS = 0x7ff;
/** RLIMIT_STACK and RLIMIT_NOFILE. */
const limits: Record<number, number> = { 3: 8 * 2 ** 20, 7: 1024 };
/** sort sizes its buffer by this. */
const reportedMemory = 128 * 2 ** 20;

const long = (low: number, high: number) => high * 2 ** 32 + (low >>> 0);
const follows = (flags: number) => !(flags & AT.SYMLINK_NOFOLLOW);

export function systemCalls(
  { pid, uid, hostname }: Launch,
  memory: Memory,
  call: Caller,
  fork: () => Promise<number>,
): Record<number, Handler> {
  let clockReads = 0;

  function at(fd: number, pointer: number, flags = 0): Location {
    const path = pointer ? memory.string(pointer) : undefined;
    return path === undefined || (path === '' && flags & AT.EMPTY_PATH) ? [fd] : [fd, path];
  }

  return {
    [SYS.openat]: (fd, path, flags, mode) => call('open', at(fd, path), flags, mode),
    [SYS.close]: (fd) => call('close', fd),
    [SYS.dup]: (fd) => call('fcntl', fd, F_DUPFD, 0),
    [SYS.dup3]: (fd, to, flags) => call('duplicate', fd, to, Boolean(flags & O.CLOEXEC)),
    [SYS.fcntl]: (fd, command, value) => call('fcntl', fd, command, value),
    [SYS.pipe2]: async (fds, flags) => memory.setInts(fds, await call('pipe', Boolean(flags & O.CLOEXEC))),
    [SYS.read]: async (fd, buffer, size) => memory.set(buffer, await call('read', fd, size)),
    [SYS.pread]: async (fd, buffer, size, low, high) =>
      memory.set(buffer, await call('read', fd, size, long(low, high))),
    async [SYS.readv](fd, vectors, count) {
      const buffers = memory.vectors(vectors, count);
      const size = buffers.reduce((sum, { length }) => sum + length, 0);
      const bytes = await call('read', fd, size);
      return buffers.reduce(
        (done, { byteOffset, length }) => done + memory.set(byteOffset, bytes.subarray(done), length),
        0,
      );
    },
    [SYS.write]: (fd, buffer, size) => call('write', fd, memory.bytes(buffer, size).slice()),
    [SYS.writev]: (fd, vectors, count) => call('write', fd, concat(memory.vectors(vectors, count))),
    [SYS.llseek]: async (fd, high, low, result, whence) =>
      memory.setLongs(result, [await call('seek', fd, long(low, high), whence)]),
    [SYS.ftruncate]: (fd, low, high) => call('truncate', fd, long(low, high)),
    [SYS.fsync]: () => 0,
    [SYS.fdatasync]: () => 0,
    [SYS.ioctl](fd, request, result) {
      if (request !== TCGETS && request !== TIOCGWINSZ) return -errno.ENOTTY;
      return call('terminalSize', fd).then(({ rows, columns }) =>
        request === TCGETS ? memory.clear(result, sizeOf.termios) : memory.setInts(result, [rows | (columns << 16), 0]),
      );
    },
    async [SYS.ppoll](fds, count) {
      const entries = Array.from({ length: count }, (_, i) => fds + sizeOf.pollfd * i);
      const results = await call(
        'poll',
        entries.map((entry) => ({
          fd: memory.int(entry),
          events: memory.int(entry + offsetOf.pollfd.events) & 0xffff,
        })),
      );
      for (const [i, entry] of entries.entries())
        memory.set(entry + offsetOf.pollfd.revents, Uint8Array.of(results[i]!, 0));
      return results.filter(Boolean).length;
    },

    async [SYS.statx](fd, path, flags, _mask, result) {
      const { type, mode, nlink, ino, size, mtime } = await call('stat', at(fd, path, flags), follows(flags));
      const blocks = type === 'symlink' ? 0 : Math.ceil(size / 4096) * 8;
      memory.clear(result, sizeOf.statx);
      // mask, blksize, attributes (two words), nlink, uid, gid, mode
      memory.setInts(result, [STATX_BASIC_STATS, 65536, 0, 0, nlink, uid, uid, (fileTypes[type] << 12) | mode]);
      memory.setLongs(result + offsetOf.statx.ino, [ino, size, blocks]);
      for (const offset of [offsetOf.statx.atime, offsetOf.statx.ctime, offsetOf.statx.mtime])
        memory.setTime(result + offset, mtime);
      memory.setInts(result + offsetOf.statx.dev, [0, type === 'pipe' || type === 'device' ? 2 : 1]);
    },
    async [SYS.getdents](fd, buffer, size) {
      let next = buffer;
      for (const { name, type, ino, position } of await call('list', fd, size)) {
        const length = direntSize(toBytes(name).length);
        memory.setLongs(next, [ino, position]);
        memory.setInts(next + offsetOf.dirent.reclen, [length | (fileTypes[type] << 16)]);
        memory.set(next + offsetOf.dirent.name, `${name}\0`);
        next += length;
      }
      return next - buffer;
    },
    [SYS.faccessat]: (fd, path, mode) => call('access', at(fd, path), mode, true),
    [SYS.faccessat2]: (fd, path, mode, flags) => call('access', at(fd, path), mode, follows(flags)),
    [SYS.mkdirat]: (fd, path, mode) => call('mkdir', at(fd, path), mode),
    [SYS.mknodat]: () => -errno.EPERM,
    [SYS.unlinkat]: (fd, path, flags) => call('remove', at(fd, path), Boolean(flags & AT.REMOVEDIR)),
    [SYS.renameat2]: (fd, path, toFd, to, flags) =>
      flags > RENAME_NOREPLACE ? -errno.EINVAL : call('rename', at(fd, path), at(toFd, to), flags === 0),
    [SYS.symlinkat]: (target, fd, path) => call('symlink', memory.string(target), at(fd, path)),
    [SYS.linkat]: (fd, path, toFd, to, flags) =>
      call('link', at(fd, path), at(toFd, to), Boolean(flags & AT.SYMLINK_FOLLOW)),
    [SYS.readlinkat]: async (fd, path, buffer, size) => memory.set(buffer, await call('readlink', at(fd, path)), size),
    [SYS.fchmod]: (fd, mode) => call('change', [fd], { mode: mode & 0o7777 }, true),
    [SYS.fchmodat]: (fd, path, mode) => call('change', at(fd, path), { mode: mode & 0o7777 }, true),
    [SYS.fchmodat2]: (fd, path, mode, flags) =>
      call('change', at(fd, path, flags), { mode: mode & 0o7777 }, follows(flags)),
    // Files have no owners.
    [SYS.fchown]: () => 0,
    [SYS.fchownat]: (fd, path, _owner, _group, flags) => call('access', at(fd, path, flags), 0, follows(flags)),
    async [SYS.utimensat](fd, path, times, flags) {
      // `times` holds the access time, then the modification time.
      const mtimePointer = times + sizeOf.timespec;
      const special = times ? memory.int(mtimePointer + offsetOf.timespec.nsec) : UTIME_NOW;
      const mtime = special === UTIME_NOW ? 'now' : memory.time(mtimePointer);
      await call('change', at(fd, path, flags), special === UTIME_OMIT ? {} : { mtime }, follows(flags));
    },
    [SYS.chdir]: (path) => call('chdir', at(AT.FDCWD, path)),
    [SYS.fchdir]: (fd) => call('chdir', [fd]),
    async [SYS.getcwd](buffer, size) {
      const path = toBytes(`${await call('getcwd')}\0`);
      return path.length > size ? fail('ERANGE') : memory.set(buffer, path);
    },
    [SYS.umask]: (mask) => call('umask', mask),

    [SYS.clone]: fork,
    [SYS.execve]: (path, argv, envp) => call('exec', memory.string(path), memory.strings(argv), memory.strings(envp)),
    async [SYS.waitid](kind, id, info, options) {
      const child = await call('wait', kind === P_PID ? id : undefined, !(options & WNOHANG));
      memory.clear(info, sizeOf.siginfo);
      if (!child) return;
      const { signal, code } = child.status;
      memory.setInts(info, [SIGCHLD, 0, signal ? CLD_KILLED : CLD_EXITED, child.pid, uid, signal ?? code]);
    },
    [SYS.exit]: (code) => call('exit', code & 255),
    [SYS.exit_group]: (code) => call('exit', code & 255),
    [SYS.kill]: (target, signal) => call('kill', target, signal),
    [SYS.tkill]: (_thread, signal) => call('kill', pid, signal),
    // Signal handlers never run.
    [SYS.sigaction]: (_signal, _action, previous) => memory.clear(previous, sizeOf.sigaction),
    [SYS.sigprocmask]: (_how, _mask, previous) => memory.clear(previous, sizeOf.sigset),
    [SYS.set_tid_address]: () => pid,
    [SYS.getpid]: () => pid,
    [SYS.gettid]: () => pid,
    [SYS.getppid]: () => 1,

    [SYS.getuid]: () => uid,
    [SYS.geteuid]: () => uid,
    [SYS.getgid]: () => uid,
    [SYS.getegid]: () => uid,
    [SYS.getgroups](count, groups) {
      if (count > 0) memory.setInts(groups, [uid]);
      return 1;
    },
    // musl looks up users through nscd's socket too, and fails unless it gets this error.
    [SYS.socket]: () => -errno.EAFNOSUPPORT,
    [SYS.uname](result) {
      const fields = ['Linux', hostname, '6.12.0', '#1 SMP', 'x86_64', '(none)'];
      memory.set(result, fields.map((field) => field.slice(0, 64).padEnd(65, '\0')).join(''));
    },
    [SYS.sethostname]: () => -errno.EPERM,
    [SYS.sched_getaffinity]: (_pid, _size, mask) => memory.set(mask, Uint8Array.of(1, 0, 0, 0)),
    // uptime, three load averages, totalram, freeram, four other sizes, procs, two high memory sizes, mem_unit
    [SYS.sysinfo]: (result) =>
      memory.setInts(result, [0, 0, 0, 0, reportedMemory, reportedMemory, 0, 0, 0, 0, 1, 0, 0, 1]),
    [SYS.prlimit]: (_pid, resource, _next, result) => result && memory.setLongs(result, [limits[resource] ?? -1, -1]),
    [SYS.getrandom]: async (buffer, size) => memory.set(buffer, await call('random', size)),
    // The nanoseconds advance even if the cluster is paused, because mkstemp derives its names from them.
    [SYS.clock_gettime]: async (_clock, result) => memory.setTime(result, await call('now'), clockReads++ % 1e6),
    [SYS.clock_settime]: () => -errno.EPERM,
    [SYS.clock_nanosleep]: async (_clock, isAbsolute, time) =>
      call('sleep', memory.time(time) - (isAbsolute ? await call('now') : 0)),
  };
}
