// The files of a Linux node. Its root file system is a tmpfs, so configuration is mirrored in a FileStore and restored
// at start. Data directories such as /opt are on the node's disk instead (persistent-directories.ts).

import { dirname } from '../../../base/files/path.ts';
import { Serial } from '../../../base/lib/async/serial.ts';
import { sameBytes, streamOf, toBytes } from '../../../base/lib/encoding/bytes.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { DirectoryListener, FileStore } from '../../../kubernetes/cri/file-store.ts';
import { byPath, type FileInfo, isWithin, maxFileBytes, type NodeFiles } from '../../../kubernetes/cri/node-files.ts';
import { type Agent, inBackground } from '../../machine/agent.ts';
import type { AgentStream } from '../../machine/agent-stream.ts';
import { isSystemPath, type PersistentDirectories } from './persistent-directories.ts';

/** Always mirrored. These are shell patterns. */
const defaultRoots = '/root /etc/kubernetes* /etc/systemd /etc/default /var/lib/*';
/** Recreated at every start, or in use by containers. */
const excluded = [
  ...['machine-id', 'localtime'].map((name) => `/etc/${name}`),
  ...['kubelet/pods', 'kubelet/plugins', 'layers', 'containers', 'images', 'node-disk', 'docker/volumes'].map(
    (name) => `/var/lib/${name}`,
  ),
  '/var/log',
  '/var/run',
];
const statCommand = ['/bin/busybox', 'stat', '-L', '-c', '%f %s %Y %i %z|%n'];
/** The output of `statCommand`. The mode is in hexadecimal. */
const statLine = /^(?<mode>\w+) (?<size>\d+) (?<seconds>\d+) (?<inode>\d+) [^|]*\|(?<path>.+)$/gm;
const S_IFMT = 0o170000;
const S_IFDIR = 0o040000;
const permissionBits = 0o7777;
const anyDepth = 64;
const readBlockBytes = 2 ** 16;
const largeFileBytes = 2 ** 20;
/** A larger file is streamed instead of being sent in a batch. */
const maxBatchFileBytes = 2 ** 15;
/** /root, a systemd unit tree, or one entry of /etc, /var/lib, /var or /usr/local/bin. */
const mirroredTree = /^\/(root|(usr\/)?lib\/systemd|(etc|var\/lib|var(?!\/lib$)|usr\/local\/bin)\/[^/]+)(?=\/|$)/;
const podDataTree = /^\/var\/lib\/(?!kubelet$)[\w.-]+$/;

/** The tree that is mirrored once `path` has been written through NodeFiles. */
const rootOf = (path: string) => mirroredTree.exec(path)?.[0];

/** `version` changes whenever the file does. */
type GuestFile = FileInfo & { inode: string; version: string };

export class GuestFiles implements NodeFiles {
  readonly #agent: Agent;
  readonly #store: FileStore;
  readonly #directories: PersistentDirectories;
  readonly #roots = new Set<string>();
  /** Trees that only pods have written to. A copy of a running database would be large and inconsistent. */
  readonly #podData = new Set<string>();
  readonly #watches = new Set<{ path: string; inode?: string; stream: AgentStream }>();
  /** Orders changes and scans, so that a scan never undoes a newer write. */
  readonly #changes = new Serial();
  #versions = new Map<string, string>();
  /** The entries of /etc at start. Any that is added or changed later is mirrored. */
  #initialEtc: Set<string> | undefined;
  #restored: Promise<void> | undefined;
  #queuedScan: Promise<void> | undefined;

  constructor(agent: Agent, store: FileStore, directories: PersistentDirectories) {
    this.#agent = agent;
    this.#store = store;
    this.#directories = directories;
  }

  /** Resolves when the persisted files at `path` are back in the guest. */
  async ready(path: string): Promise<void> {
    this.#restored ??= this.#restore();
    await this.#restored;
    if (!isSystemPath(path)) await this.#directories.ready();
  }

  /** Completes /etc at start. A hosts file that the user has edited stays. */
  async initializeEtc(hosts: string): Promise<void> {
    await this.ready('/etc');
    await this.#changes.run(async () => {
      if (!this.#store.peek('/etc/hosts')) await this.#writeGuest('/etc/hosts', toBytes(hosts), 0o644);
      this.#initialEtc = new Set((await this.#listEtc()).map(({ version }) => version));
    });
  }

  #listEtc(): Promise<GuestFile[]> {
    return this.#query(['/bin/sh', '-c', 'exec "$@" /etc/* /etc/.[!.]*', 'sh', ...statCommand]);
  }

  /** Call before a pod mounts `path`. */
  async prepareMount(path: string): Promise<void> {
    await this.ready(path);
    const root = rootOf(path);
    if (root && podDataTree.test(root) && !this.#roots.has(root)) this.#podData.add(root);
  }

  async read(path: string): Promise<Uint8Array | undefined> {
    await this.ready(path);
    if (!(await this.#exists(path, 'f'))) return undefined;
    // The agent allocates the limit, so the common case starts small.
    const [head] = await this.#agent.read([path], readBlockBytes);
    if (!head || head.length < readBlockBytes) return head;
    // BusyBox's `head -c` copies byte by byte.
    const blocks = maxFileBytes / readBlockBytes + 1;
    const { stdout } = await this.#agent.run({
      command: ['/bin/busybox', 'dd', `if=${path}`, 'bs=64k', `count=${blocks}`],
    });
    if (stdout.length > maxFileBytes) throw new Error(`${path}: File too large`);
    return stdout;
  }

  write(path: string, content: string | Uint8Array, mode?: number): Promise<void> {
    return this.#change(path, async () => {
      const bits = mode ?? (await this.stat(path))?.mode ?? 0o644;
      await this.#writeGuest(path, toBytes(content), bits);
      if (!this.#track(path)) return;
      // Spares the next scan from reading a large file back.
      const [written] = content.length > largeFileBytes ? await this.#query([...statCommand, path]) : [];
      await this.#store.write(path, content, bits);
      if (written) this.#versions.set(path, written.version);
    });
  }

  mkdir(path: string): Promise<void> {
    return this.#change(path, async () => {
      await this.#agent.batch(['mkdir', path, '755']);
      if (this.#track(path)) await this.#store.mkdir(path);
    });
  }

  remove(path: string): Promise<void> {
    return this.#change(path, async () => {
      await this.#agent.batch(['remove', path]);
      await this.#store.remove(path);
    });
  }

  async stat(path: string): Promise<FileInfo | undefined> {
    await this.ready(path);
    return (await this.#exists(path, '')) ? (await this.#query([...statCommand, path]))[0] : undefined;
  }

  async list(path: string, depth = 1): Promise<FileInfo[]> {
    await this.ready(path);
    const find = ['/bin/busybox', 'find', path.replace(/\/?$/, '/'), '-xdev', '-mindepth', '1'];
    return this.#query([...find, '-maxdepth', `${Math.min(depth, anyDepth)}`, '-exec', ...statCommand, '{}', '+']);
  }

  async watch(path: string, signal: AbortSignal, changed: DirectoryListener): Promise<void> {
    await this.ready(path);
    const mayHaveUnknownFiles = (await this.#exists(path, 'd')) && !(await this.#store.stat(path));
    await this.#agent.batch(['mkdir', path, '755']);
    if (signal.aborted) return;
    this.#roots.add(path);
    const watch = { path, stream: this.#inotify(path) };
    this.#watches.add(watch);
    const stopWatching = () => {
      if (this.#watches.delete(watch)) watch.stream.close();
    };
    signal.addEventListener('abort', stopWatching, { once: true });
    await watch.stream.started;
    if (mayHaveUnknownFiles) await this.sync();
    await this.#store.watch(path, signal, changed);
  }

  /** Mirrors what the guest's own programs have changed. Does nothing if the machine has stopped. */
  sync(): Promise<void> {
    this.#queuedScan ??= this.#changes.run(() => {
      this.#queuedScan = undefined;
      return this.#scan().catch(() => {});
    });
    return this.#queuedScan;
  }

  async #scan(): Promise<void> {
    if (this.#initialEtc)
      for (const { path, version } of await this.#listEtc()) if (!this.#initialEtc.has(version)) this.#track(path);
    const podData = [...this.#podData].filter((root) => !this.#roots.has(root));
    const prune = [...excluded, ...podData].map((path) => `-path ${path} -prune -o`).join(' ');
    const stat = statCommand.map((word) => `'${word}'`).join(' ');
    // "/" is printed last, to show that the listing is complete: a scan that was killed must not delete anything.
    // `#query` sorts it to the front.
    const script = `/bin/busybox find ${defaultRoots} "$@" -xdev ${prune} -exec ${stat} {} +; [ $? -le 1 ] && ${stat} /`;
    const [top, ...files] = await this.#query(['/bin/sh', '-c', script, 'sh', ...this.#roots]);
    if (top?.path !== '/' || files.length === 0) return;
    const found = new Map(files.map((file) => [file.path, file]));
    const warn = (error: unknown) => console.warn(`not persisted: ${messageOf(error)}`);
    for (const { path, type } of await this.#store.list('/', anyDepth))
      if (this.#track(path) && found.get(path)?.type !== type) await this.#store.remove(path).catch(warn);
    for (const file of found.values())
      if (this.#versions.get(file.path) !== file.version) await this.#mirror(file).catch(warn);
    this.#versions = new Map(files.map(({ path, version }) => [path, version]));
    // inotify follows the inode, so a directory that was replaced needs a new watch.
    for (const watch of this.#watches) {
      const inode = found.get(watch.path)?.inode;
      if (!inode || inode === watch.inode) continue;
      const previous = watch.stream;
      Object.assign(watch, { inode, stream: this.#inotify(watch.path) });
      previous.close();
    }
  }

  async #mirror({ path, type, mode, size }: FileInfo): Promise<void> {
    this.#track(path);
    if (type === 'directory') return this.#store.mkdir(path);
    if (size > maxFileBytes) throw new Error(`${path}: File too large`);
    const content = await this.read(path);
    const stored = this.#store.peek(path);
    if (!content) return;
    const isUnchanged = stored && sameBytes(stored, content) && (await this.#store.stat(path))?.mode === mode;
    if (isUnchanged) return;
    await this.#store.write(path, content, mode);
  }

  #inotify(path: string): AgentStream {
    const stream = this.#agent.open(['changes', 'path', path], inBackground);
    // Fails when the watch is closed or the machine stops.
    stream.stdout.pipeTo(new WritableStream({ write: () => void this.sync() })).catch(() => {});
    return stream;
  }

  /** Whether `path` is mirrored. If so, later scans include its tree. */
  #track(path: string): boolean {
    if (excluded.some((each) => isWithin(path, each))) return false;
    const root = rootOf(path);
    if (root) this.#roots.add(root);
    return [...this.#roots].some((each) => isWithin(path, each));
  }

  async #change(path: string, change: () => Promise<void>): Promise<void> {
    await this.ready(path);
    await this.#changes.run(() => this.#directories.keep(path, change));
  }

  async #restore(): Promise<void> {
    // The image links /usr/local to /usr, which would make the wrong path /usr/local/bin/kubelet work.
    await this.#agent.batch(['remove', '/usr/local', 'mkdir', '/usr/local/bin', '755']);
    for (const { path, mode } of await this.#store.list('/', anyDepth)) {
      if (!this.#track(path)) continue;
      const content = this.#store.peek(path);
      const restoring = content ? this.#writeGuest(path, content, mode) : this.#agent.batch(['mkdir', path, '755']);
      await restoring.catch((error) => console.warn(`not restored: ${messageOf(error)}`));
    }
  }

  async #writeGuest(path: string, content: Uint8Array, mode: number): Promise<void> {
    const isSmall = content.length <= maxBatchFileBytes;
    await this.#agent.batch(['mkdir', dirname(path), '755', 'file', path, mode.toString(8), isSmall ? content : '']);
    if (!isSmall) await this.#agent.write(path, mode, streamOf(content));
  }

  #exists(path: string, type: 'f' | 'd' | ''): Promise<boolean> {
    return this.#agent.batch(['exists', path, type]).then(
      () => true,
      () => false,
    );
  }

  /** Runs a command that prints in the format of `statCommand`. */
  async #query(command: string[]): Promise<GuestFile[]> {
    const { stdout } = await this.#agent.run({ command });
    const lines = new TextDecoder().decode(stdout).matchAll(statLine);
    return [...lines]
      .map((line): GuestFile => {
        const [version] = line;
        const { mode = '', size, seconds, inode = '', path = '' } = line.groups ?? {};
        const bits = Number.parseInt(mode, 16);
        const type = (bits & S_IFMT) === S_IFDIR ? 'directory' : 'file';
        return {
          path,
          type,
          size: Number(size),
          mode: bits & permissionBits,
          mtime: Number(seconds) * 1000,
          inode,
          version,
        };
      })
      .sort(byPath);
  }
}
