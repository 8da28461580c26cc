// File trees in memory, and the two archive formats they are written as: tar for image layers, cpio for the initramfs. Both are reproducible: sorted
// names, owner 0, time 0.

import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { packTar, type TarHeader, unpackTar } from 'modern-tar';
import { isElf, neededLibraries } from './elf.ts';

/** A file (`content`), a symlink (`link`) or a directory. */
export interface Entry {
  mode: number;
  owner?: number;
  content?: Buffer;
  link?: string;
  directory?: boolean;
}

const maxSymlinks = 20;

/** A file tree by absolute path. Parents are made as needed. */
export class Tree {
  readonly entries = new Map<string, Entry>();

  directory(path: string, mode = 0o755, owner = 0): this {
    if (path === '/' || path === '') return this;
    this.directory(posix.dirname(path));
    if (!this.entries.has(path) || mode !== 0o755) this.entries.set(path, { directory: true, mode, owner });
    return this;
  }

  file(path: string, content: Uint8Array | string, mode = 0o644): this {
    this.directory(posix.dirname(path));
    const bytes =
      typeof content === 'string'
        ? Buffer.from(content)
        : Buffer.from(content.buffer, content.byteOffset, content.length);
    this.entries.set(path, { content: bytes, mode });
    return this;
  }

  link(path: string, target: string): this {
    this.directory(posix.dirname(path));
    this.entries.set(path, { link: target, mode: 0o777 });
    return this;
  }

  /** Adds a directory of this machine. Scripts and programs become executable: Windows has no mode bits to go by. */
  copy(from: string, to = '/'): this {
    for (const entry of readdirSync(from, { withFileTypes: true })) {
      const source = join(from, entry.name);
      const target = posix.join(to, entry.name);
      if (entry.isDirectory()) this.directory(target).copy(source, target);
      else if (entry.name !== '.DS_Store') {
        const bytes = readFileSync(source);
        this.file(target, bytes, isElf(bytes) || bytes.toString('latin1', 0, 2) === '#!' ? 0o755 : 0o644);
      }
    }
    return this;
  }

  /** Adds the contents of a tar archive. Hard links become copies. */
  async extract(archive: Uint8Array): Promise<this> {
    for (const { header, data } of await unpackTar(archive, { strict: true })) {
      const { type, mode = 0o644, linkname = '' } = header;
      const path = posix.resolve('/', header.name);
      if (type === 'directory') this.directory(path, mode & 0o7777);
      else if (type === 'symlink') this.link(path, linkname);
      else this.file(path, type === 'link' ? this.read(linkname) : (data ?? ''), mode & 0o111 ? 0o755 : 0o644);
    }
    return this;
  }

  /** Resolves the symlinks in every component of a path. */
  realpath(path: string, hops = maxSymlinks): string {
    if (hops === 0) throw new Error(`${path}: too many levels of symbolic links`);
    return path.split('/').reduce((parent, name) => {
      const next = posix.join(parent, name);
      const link = this.entries.get(next)?.link;
      return link === undefined ? next : this.realpath(link.startsWith('/') ? link : `${parent}/${link}`, hops - 1);
    }, '/');
  }

  /** The content of the first of these paths that leads to a file. */
  find(paths: string[]): Buffer | undefined {
    return paths.map((path) => this.entries.get(this.realpath(path))?.content).find(Boolean);
  }

  /** The content of a file. As on Debian, /bin and /lib are the same as /usr/bin and /usr/lib. */
  read(path: string): Buffer {
    const content = this.find([path, `/usr${path}`, path.replace(/^\/usr/, '')]);
    if (!content) throw new Error(`${path} is not in the packages`);
    return content;
  }

  /** What lies below a directory, as a tree of its own: links are followed, and what they lead to stands in their place. */
  followed(directory: string): Tree {
    const out = new Tree();
    const add = (path: string, target: string, hops: number) => {
      const entry = this.entries.get(path);
      if (entry?.link !== undefined) {
        if (hops === 0) throw new Error(`${path} leads round in circles`);
        add(posix.resolve(posix.dirname(path), entry.link), target, hops - 1);
      } else if (entry?.directory) {
        out.directory(target, entry.mode);
        for (const name of this.names(path)) add(posix.join(path, name), posix.join(target, name), hops);
      } else if (entry?.content) out.file(target, entry.content, entry.mode);
      else throw new Error(`${path} is not in this tree`);
    };
    add(directory, '/', maxSymlinks);
    return out;
  }

  /** What a directory holds. */
  names(directory: string): string[] {
    return [...this.entries.keys()]
      .filter((path) => path.startsWith(directory) && posix.dirname(path) === directory)
      .map((path) => posix.basename(path));
  }

  sorted(): [string, Entry][] {
    return [...this.entries].sort(([a], [b]) => (a < b ? -1 : 1));
  }
}

const libraryDirectories = ['/lib/i386-linux-gnu', '/usr/lib/i386-linux-gnu', '/lib', '/usr/lib'];

/** A shared library of unpacked packages, by name. */
export function readLibrary(packages: Tree, name: string, neededBy = 'the recipe'): Buffer {
  const bytes = packages.find(libraryDirectories.map((directory) => `${directory}/${name}`));
  if (!bytes) throw new Error(`${name}, needed by ${neededBy}, is not in the packages`);
  return bytes;
}

/**
 * Adds programs (or libraries, by name) from unpacked packages and every shared library they need, in /lib.
 * `provided` maps library names to bytes that take the place of a package's.
 */
export function addPrograms(tree: Tree, packages: Tree, paths: string[], provided = new Map<string, Buffer>()): void {
  const add = (name: string, neededBy?: string) => {
    const isPath = name.startsWith('/');
    const target = isPath ? name : `/lib/${name}`;
    if (tree.entries.has(target)) return;
    const bytes = isPath ? packages.read(name) : (provided.get(name) ?? readLibrary(packages, name, neededBy));
    tree.file(target, bytes, 0o755);
    if (isElf(bytes)) for (const library of neededLibraries(bytes)) add(library, name);
  };
  for (const path of paths) add(path);
}

/**
 * The names of busybox's applets, read out of the program: it is built for another machine and need not run on this one. They stand in it as one
 * sorted run of strings that begins with "[" and "[[".
 */
export function busyboxApplets(bytes: Buffer): string[] {
  const begin = bytes.indexOf('[\0[[\0', 0, 'latin1');
  const end = bytes.indexOf('\0\0', begin, 'latin1');
  const names = begin < 0 ? [] : bytes.toString('latin1', begin, end).split('\0');
  if (!names.includes('sh') || names.some((name) => !/^[\w.[-]+$/.test(name)))
    throw new Error('no list of applets in this busybox');
  return names.filter((name) => name !== 'busybox' && name !== 'linuxrc');
}

/** Links for all of busybox's applets, except where a path is taken. */
export function addBusyboxLinks(tree: Tree, packages: Tree): void {
  for (const applet of busyboxApplets(packages.read('/bin/busybox')))
    if (!tree.entries.has(`/bin/${applet}`)) tree.link(`/bin/${applet}`, 'busybox');
}

/** A tar archive of the tree. */
export function tar(tree: Tree): Promise<Uint8Array> {
  return packTar(
    tree.sorted().map(([path, { mode, owner = 0, content, link, directory }]) => {
      const name = `${path.slice(1)}${directory ? '/' : ''}`;
      const type = directory ? 'directory' : link === undefined ? 'file' : 'symlink';
      const size = content?.length ?? 0;
      const header: TarHeader = { name, type, size, mode, uid: owner, gid: owner, mtime: new Date(0) };
      return { header: { ...header, linkname: link ?? '' }, body: content };
    }),
  );
}

/** A "newc" cpio archive of the tree, as the kernel unpacks it. */
export function cpio(tree: Tree): Buffer {
  const parts: Buffer[] = [];
  let inode = 1;
  const hex = (value: number) => value.toString(16).padStart(8, '0');
  const put = (name: string, mode: number, content: Buffer) => {
    const head = `070701${[inode++, mode, 0, 0, 1, 0, content.length, 0, 0, 0, 0, name.length + 1, 0].map(hex).join('')}${name}\0`;
    parts.push(
      Buffer.from(head),
      Buffer.alloc((4 - (head.length % 4)) % 4),
      content,
      Buffer.alloc((4 - (content.length % 4)) % 4),
    );
  };
  for (const [path, entry] of tree.sorted()) {
    const kind = entry.directory ? 0o040000 : entry.link !== undefined ? 0o120000 : 0o100000;
    put(path.slice(1), kind | entry.mode, entry.content ?? Buffer.from(entry.link ?? ''));
  }
  put('TRAILER!!!', 0, Buffer.alloc(0));
  return Buffer.concat(parts);
}
