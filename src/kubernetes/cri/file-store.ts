// A small file system in memory, persisted on the node process's disk (docs/contributing/storage-formats.md).
// It is the file system of a hollow node, and holds a Linux node's configuration across restarts.

import type { Env } from '../../base/env/env.ts';
import { basename, dirname } from '../../base/files/path.ts';
import { Serial } from '../../base/lib/async/serial.ts';
import { base64OfBytes, bytesOfBase64 } from '../../base/lib/encoding/base64.ts';
import { concat, toBytes } from '../../base/lib/encoding/bytes.ts';
import { byPath, type FileInfo, isWithin, maxFileBytes, type NodeFiles } from './node-files.ts';

interface Entry {
  /** Undefined for a directory. */
  content?: Uint8Array | undefined;
  mode: number;
  mtime: number;
}

export type DirectoryListener = (files: ReadonlyMap<string, Uint8Array>) => void;

const blobPrefix = 'file-v1:';
/** Earlier releases stored only this directory, as a JSON object of texts by file name. */
const legacyBlob = '/etc/kubernetes/manifests';
const volatilePath = /^\/(tmp|run|var\/log)\//;
const maxEntries = 5000;
const smallLogBytes = 64 * 1024;
const logBlockBytes = 256 * 1024;
/** Includes those that installation guides write to without creating them. */
const standardDirectories = `/ /data /etc /etc/apt /etc/apt/keyrings /etc/apt/sources.list.d /etc/apt/trusted.gpg.d
  /etc/bash_completion.d /etc/containerd /etc/default /etc/modprobe.d /etc/modules-load.d
  /etc/profile.d /etc/sysctl.d /etc/systemd /etc/systemd/system /home /mnt /opt /root /root/.ssh /run /srv /tmp /usr
  /usr/bin /usr/local /usr/local/bin /var /var/lib /var/log /var/tmp`.split(/\s+/);

export class FileStore implements NodeFiles {
  readonly #env: Pick<Env, 'disk' | 'clock'>;
  readonly #entries = new Map<string, Entry>();
  readonly #watchers = new Set<{ path: string; notify(): void }>();
  readonly #writes = new Serial();
  #bytes = 0;
  #loaded: Promise<void> | undefined;

  constructor(env: Pick<Env, 'disk' | 'clock'>) {
    this.#env = env;
  }

  /** Must have resolved before `peek`, `paths`, `isDirectory` or `put` is called. */
  load(): Promise<void> {
    this.#loaded ??= this.#load();
    return this.#loaded;
  }

  peek(path: string): Uint8Array | undefined {
    return this.#entries.get(path)?.content;
  }

  paths(): string[] {
    return [...this.#entries.keys()];
  }

  isDirectory(path: string): boolean {
    return this.#entries.has(path) && !this.peek(path);
  }

  /** Creates a file, or a directory if there is no content. It is visible at once, and durable when this resolves. */
  async put(path: string, content: Uint8Array | undefined, mode?: number, isDurable = true): Promise<void> {
    const old = this.#entries.get(path);
    if (old && !old.content && content) throw new Error(`${path}: Is a directory`);
    if (old?.content && !content) throw new Error(`${path}: File exists`);
    const growth = (content?.length ?? 0) - (old?.content?.length ?? 0);
    if (this.#bytes + growth > maxFileBytes || (!old && this.#entries.size >= maxEntries))
      throw new Error(`${path}: No space left on device`);
    const defaultMode = content ? 0o644 : 0o755;
    const entry = { content, mode: mode ?? old?.mode ?? defaultMode, mtime: this.#env.clock.now() };
    const created = this.#insert(path, entry);
    for (const watcher of this.#watchers) if (watcher.path === dirname(path)) watcher.notify();
    if (isDurable) await this.#persist(created);
  }

  /** Appends to a log. Beyond 64 KiB it is persisted only every 256 KiB, because each write stores the whole file. */
  append(path: string, bytes: Uint8Array): Promise<void> {
    const old = this.peek(path) ?? new Uint8Array();
    const fillsBlock = (old.length % logBlockBytes) + bytes.length >= logBlockBytes;
    const isDurable = old.length < smallLogBytes || fillsBlock;
    return this.put(path, concat([old, bytes]), 0o600, isDurable);
  }

  async read(path: string): Promise<Uint8Array | undefined> {
    await this.load();
    return this.peek(path);
  }

  async write(path: string, content: string | Uint8Array, mode?: number): Promise<void> {
    await this.load();
    await this.put(path, toBytes(content), mode);
  }

  async stat(path: string): Promise<FileInfo | undefined> {
    await this.load();
    const entry = this.#entries.get(path);
    return entry && infoOf(path, entry);
  }

  async list(directory: string, depth = 1): Promise<FileInfo[]> {
    await this.load();
    const deepest = directory.replace(/\/$/, '').split('/').length + depth;
    return [...this.#entries]
      .filter(([path]) => path !== directory && isWithin(path, directory) && path.split('/').length <= deepest)
      .map(([path, entry]) => infoOf(path, entry))
      .sort(byPath);
  }

  async mkdir(path: string): Promise<void> {
    if ((await this.stat(path))?.type !== 'directory') await this.put(path, undefined);
  }

  async remove(root: string): Promise<void> {
    await this.load();
    const paths = [...this.#entries.keys()].filter((path) => path !== '/' && isWithin(path, root));
    for (const path of paths) {
      this.#bytes -= this.peek(path)?.length ?? 0;
      this.#entries.delete(path);
    }
    for (const watcher of this.#watchers) if (paths.some((path) => dirname(path) === watcher.path)) watcher.notify();
    await this.#persist(paths);
  }

  /** Implements NodeOs.watchFiles. The directory is created in memory only, so an unused node writes nothing. */
  async watch(path: string, signal: AbortSignal, changed: DirectoryListener): Promise<void> {
    await this.load();
    if (signal.aborted) return;
    if (!this.#entries.has(path)) this.#insert(path, { mode: 0o755, mtime: this.#env.clock.now() });
    const notify = () => {
      const files = new Map<string, Uint8Array>();
      for (const [file, { content }] of this.#entries)
        if (content && dirname(file) === path) files.set(basename(file), content);
      changed(files);
    };
    const watcher = { path, notify };
    this.#watchers.add(watcher);
    signal.addEventListener('abort', () => this.#watchers.delete(watcher), { once: true });
    notify();
  }

  /** Returns the paths that changed: missing parents, then `path`. */
  #insert(path: string, entry: Entry): string[] {
    const parent = dirname(path);
    if (this.peek(parent)) throw new Error(`${path}: Not a directory`);
    const hasParent = parent === '/' || this.#entries.has(parent);
    const parents = hasParent ? [] : this.#insert(parent, { mode: 0o755, mtime: entry.mtime });
    this.#bytes += (entry.content?.length ?? 0) - (this.peek(path)?.length ?? 0);
    this.#entries.set(path, entry);
    return [...parents, path];
  }

  #persist(paths: string[]): Promise<void> {
    const { disk } = this.#env;
    return this.#writes.run(async () => {
      for (const path of paths.filter((each) => !volatilePath.test(each))) {
        const entry = this.#entries.get(path);
        if (entry) {
          const content = entry.content && base64OfBytes(entry.content);
          await disk.put(blobPrefix + path, toBytes(JSON.stringify({ ...entry, content })));
        } else {
          await disk.delete(blobPrefix + path);
        }
      }
    });
  }

  async #load(): Promise<void> {
    const { disk, clock } = this.#env;
    const directory = { mode: 0o755, mtime: clock.now() };
    for (const path of standardDirectories) this.#entries.set(path, directory);
    const readJson = async (name: string) => JSON.parse(new TextDecoder().decode(await disk.get(name)));
    for (const name of await disk.list()) {
      try {
        if (name.startsWith(`${blobPrefix}/`)) {
          const { content, mode, mtime } = await readJson(name);
          const bytes = content === undefined ? undefined : bytesOfBase64(content);
          this.#insert(name.slice(blobPrefix.length), { content: bytes, mode: Number(mode), mtime: Number(mtime) });
        } else if (name === legacyBlob) {
          const texts = Object.entries<string>(await readJson(name));
          await Promise.all(texts.map(([file, text]) => this.put(`${name}/${file}`, toBytes(text))));
          await disk.delete(name);
        }
      } catch (error) {
        console.warn(`cannot load the node file ${name}`, error);
      }
    }
  }
}

function infoOf(path: string, { content, mode, mtime }: Entry): FileInfo {
  return { path, type: content ? 'file' : 'directory', size: content?.length ?? 0, mode, mtime };
}
