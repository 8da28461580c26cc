// A node's file system, as the kubelet, ssh and scp use it. Paths are absolute and normalized.

export interface FileInfo {
  path: string;
  type: 'file' | 'directory';
  size: number;
  /** Permission bits, such as 0o644. */
  mode: number;
  /** Milliseconds since the Unix epoch. */
  mtime: number;
}

export interface NodeFiles {
  /** Undefined if the file is missing or is a directory. */
  read(path: string): Promise<Uint8Array | undefined>;
  /** Creates missing parents. `mode` defaults to the file's current mode, or 0o644. */
  write(path: string, content: string | Uint8Array, mode?: number): Promise<void>;
  stat(path: string): Promise<FileInfo | undefined>;
  /** The entries up to `depth` (default 1) levels below a directory, sorted. Empty if it is missing. */
  list(path: string, depth?: number): Promise<FileInfo[]>;
  /** Like `mkdir -p`. */
  mkdir(path: string): Promise<void>;
  /** Like `rm -rf`. */
  remove(path: string): Promise<void>;
}

export const fileCalls = ['read', 'write', 'stat', 'list', 'mkdir', 'remove'] as const;

/** The limit for one transferred file, and for all files in a node's FileStore. */
export const maxFileBytes = 32 * 2 ** 20;

/** Whether `path` is `directory` or below it. */
export const isWithin = (path: string, directory: string): boolean =>
  directory === '/' || path === directory || path.startsWith(`${directory}/`);

export const byPath = (a: FileInfo, b: FileInfo): number => (a.path < b.path ? -1 : 1);

/** Rejects with Go's error if the file is missing. */
export async function readTextFile(files: NodeFiles, path: string): Promise<string> {
  const content = path.startsWith('/') ? await files.read(path) : undefined;
  if (!content) throw new Error(`open ${path}: no such file or directory`);
  return new TextDecoder().decode(content);
}
