// What the two halves of the WebAssembly host share. thread/ runs a program and decodes its Linux system calls; kernel/
// serves them from the shell's files and streams. All values can be sent to a worker.

// biome-ignore format: a table
export const errno = {
  EPERM: 1, ENOENT: 2, ESRCH: 3, EIO: 5, ENXIO: 6, EBADF: 9, ECHILD: 10, EAGAIN: 11, EACCES: 13, EBUSY: 16, EEXIST: 17,
  ENOTDIR: 20, EISDIR: 21, EINVAL: 22, EMFILE: 24, ENOTTY: 25, ENOSPC: 28, ESPIPE: 29, EROFS: 30, EPIPE: 32,
  ERANGE: 34, ENAMETOOLONG: 36, ENOSYS: 38, ENOTEMPTY: 39, ELOOP: 40, EAFNOSUPPORT: 97,
};

// biome-ignore format: a table
export const O = {
  WRONLY: 1, RDWR: 2, ACCMODE: 3, CREAT: 0o100, EXCL: 0o200, TRUNC: 0o1000, APPEND: 0o2000, DIRECTORY: 0o200000,
  NOFOLLOW: 0o400000, CLOEXEC: 0o2000000, PATH: 0o10000000,
};

export const AT = { FDCWD: -100, SYMLINK_NOFOLLOW: 0x100, REMOVEDIR: 0x200, SYMLINK_FOLLOW: 0x400, EMPTY_PATH: 0x1000 };
export const SIG = { INT: 2, KILL: 9, SEGV: 11, PIPE: 13 };
/** The file type codes, as in d_type, and in the top bits of st_mode. */
export const fileTypes = { pipe: 1, device: 2, directory: 4, file: 8, symlink: 10 };

export class SystemError extends Error {
  readonly code: keyof typeof errno;

  constructor(code: keyof typeof errno) {
    super(code);
    this.code = code;
  }
}

export function fail(code: keyof typeof errno): never {
  throw new SystemError(code);
}

export interface Attributes {
  type: keyof typeof fileTypes;
  size: number;
  mode: number;
  mtime: number;
  ino: number;
  nlink: number;
}

/** A path relative to a directory's descriptor. Without a path, the descriptor's own file. */
export type Location = [fd: number, path?: string];

export interface Executable {
  module: WebAssembly.Module;
  /** Identifies the module, which is a new object each time that it is sent to a worker. */
  url: string;
}

export interface Launch extends Executable {
  argv: string[];
  environment: string[];
  pid: number;
  uid: number;
  hostname: string;
}

interface Call {
  pid: number;
  name: string;
  args: unknown[];
  /** The current size of the process's memory, in bytes. */
  memory: number;
}

export interface Reply {
  pid: number;
  value?: unknown;
  error?: keyof typeof errno;
  /** The process has ended, and must not resume. */
  ended?: boolean;
}

export type Kernel = (call: Call) => Promise<Reply>;

/** A Web Worker, or its equivalent under Node.js. */
export interface Thread {
  onmessage: ((event: MessageEvent<Call>) => void) | null;
  onerror: ((event: ErrorEvent) => void) | null;
  postMessage(message: Launch | Reply | 'reset'): void;
  terminate(): void;
  /** Sets whether the thread prevents Node.js from exiting. */
  keepAlive?(isBusy: boolean): void;
}

const direntHeaderBytes = 19;
const direntAlignment = 8;

/** The size of a `struct linux_dirent64` with a name of this many bytes. */
export function direntSize(nameLength: number): number {
  const withTerminator = direntHeaderBytes + nameLength + 1;
  return Math.ceil(withTerminator / direntAlignment) * direntAlignment;
}
