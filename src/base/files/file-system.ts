// The errors and file attributes that all file systems share.

const messages = {
  ENOENT: 'No such file or directory',
  EEXIST: 'File exists',
  EISDIR: 'Is a directory',
  ENOTDIR: 'Not a directory',
  ENOTEMPTY: 'Directory not empty',
  ELOOP: 'Too many levels of symbolic links',
  EINVAL: 'Invalid argument',
  ENOSPC: 'No space left on device',
  ENAMETOOLONG: 'File name too long',
  EROFS: 'Read-only file system',
  EPERM: 'Operation not permitted',
  EIO: 'Input/output error',
};

/** The message is that of strerror(3). */
export class FileError extends Error {
  override readonly name = 'FileError';
  readonly code: keyof typeof messages;
  readonly path: string;

  constructor(code: keyof typeof messages, path: string, options?: ErrorOptions) {
    super(messages[code], options);
    this.code = code;
    this.path = path;
  }
}

export interface Stats {
  type: 'file' | 'directory' | 'symlink';
  size: number;
  /** Permission bits only. */
  mode: number;
  /** Milliseconds since the epoch. */
  mtime: number;
  ino: number;
  nlink: number;
}
