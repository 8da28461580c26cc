// A node's files as the shell's file system. Calls that NodeFiles lacks run BusyBox in the guest of a Linux node.
// Unlike in a FileTree, ".." is resolved lexically, a write is durable at once, `readdir` describes a link by its
// target, and `ino` is 0. A hollow node has no links, and keeps only the time of the last write.

import { FileError, type Stats } from '../../../base/files/file-system.ts';
import { absolute, dirname } from '../../../base/files/path.ts';
import { type AsyncFileSystem, inFolder, type ShellFiles } from '../../../base/files/shell-files.ts';
import { concat, toBytes } from '../../../base/lib/encoding/bytes.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import type { NodeClient } from '../../../cluster/node-client.ts';
import { type FileInfo, isWithin } from '../../../kubernetes/cri/node-files.ts';

type MetadataCalls = Pick<
  AsyncFileSystem,
  'realpath' | 'readlink' | 'rename' | 'symlink' | 'link' | 'chmod' | 'utimes'
>;

const anyDepth = 64;
const endsInDots = /\/\.\.?\/*$/;
const codes = ['ENOENT', 'EEXIST', 'EISDIR', 'ENOTDIR', 'ENOTEMPTY', 'ELOOP', 'ENOSPC', 'EROFS', 'EPERM'] as const;

function fail(code: FileError['code'], path: string): never {
  throw new FileError(code, path);
}

/** A node reports errors as text. Throws the matching FileError, or else the original error. */
function rethrow(error: unknown, path: string): never {
  for (const code of codes) {
    const fileError = new FileError(code, path);
    if (messageOf(error).endsWith(fileError.message)) throw fileError;
  }
  throw error;
}

const normalize = (path: string) => (path === '' ? fail('ENOENT', path) : absolute(path, '/'));
const statsOf = ({ type, size, mode, mtime }: FileInfo): Stats => ({ type, size, mode, mtime, ino: 0, nlink: 1 });
const existing = async ({ files }: NodeClient, path: string) =>
  (await files.stat(normalize(path))) ?? fail('ENOENT', path);

function guestCalls(node: NodeClient): MetadataCalls {
  async function busybox(...words: string[]): Promise<string> {
    const { stdout, stderr, exited } = await node.exec({
      command: ['/bin/busybox', ...words],
      tty: false,
      stdin: false,
    });
    const [output, message, code] = await Promise.all([
      new Response(stdout).text(),
      new Response(stderr).text(),
      exited,
    ]);
    if (code === 0) return output.replace(/\n$/, '');
    const path = words.at(-1)!;
    if (!message) fail('EINVAL', path);
    return rethrow(new Error(message.trim()), path);
  }
  return {
    realpath: (path) => busybox('realpath', path),
    readlink: (path) => busybox('readlink', path),
    async rename(from, to) {
      await busybox('mv', '-fT', from, to);
    },
    async symlink(target, path) {
      await busybox('ln', '-sT', '--', target, path);
    },
    async link(from, path) {
      await busybox('ln', '-T', from, path);
    },
    async chmod(path, mode) {
      await busybox('chmod', mode.toString(8), path);
    },
    async utimes(path, mtime) {
      await busybox('touch', '-cd', `@${Math.floor(mtime / 1000)}`, path);
    },
  };
}

function hollowCalls(node: NodeClient): MetadataCalls {
  const { files } = node;
  async function copy({ path, mode }: FileInfo, to: string): Promise<void> {
    const content = await files.read(path);
    await (content ? files.write(to, content, mode) : files.mkdir(to)).catch((error) => rethrow(error, to));
  }
  return {
    realpath: async (path) => (await existing(node, path)).path,
    readlink: async (path) => fail('EINVAL', path),
    symlink: async (_target, path) => fail('EPERM', path),
    link: async (_existing, path) => fail('EPERM', path),
    chmod: async (path, mode) => copy({ ...(await existing(node, path)), mode }, normalize(path)),
    utimes: async (path) => copy(await existing(node, path), normalize(path)),
    async rename(from, to) {
      const source = await existing(node, from);
      const target = normalize(to);
      if (source.path === target) return;
      if (isWithin(target, source.path)) fail('EINVAL', to);
      if ((await files.list(target)).length > 0) fail('ENOTEMPTY', to);
      // Copies come first, so that a failure loses nothing.
      for (const entry of [source, ...(await files.list(source.path, Number.MAX_SAFE_INTEGER))])
        await copy(entry, target + entry.path.slice(source.path.length));
      await files.remove(source.path);
    },
  };
}

export function nodeFileSystem(node: NodeClient): ShellFiles {
  const { files } = node;
  const fs: AsyncFileSystem = {
    ...(node.kind === 'linux' ? guestCalls(node) : hollowCalls(node)),
    async stat(path) {
      const info = await files.stat(normalize(path));
      return info && statsOf(info);
    },
    lstat: (path) =>
      fs.readlink(path).then(
        (target) => ({ type: 'symlink', size: toBytes(target).length, mode: 0o777, mtime: 0, ino: 0, nlink: 1 }),
        () => fs.stat(path),
      ),
    async readdir(path, options) {
      const entries = await files.list(normalize(path), options?.recursive ? anyDepth : 1);
      if (entries.length === 0 && (await existing(node, path)).type !== 'directory') fail('ENOTDIR', path);
      const prefix = normalize(path).replace(/\/?$/, '/');
      return entries.map((entry) => ({ ...statsOf(entry), name: entry.path.slice(prefix.length) }));
    },
    async readFile(path) {
      const content = await files.read(normalize(path));
      if (content) return content;
      const stats = await fs.stat(path);
      return fail(stats?.type === 'directory' ? 'EISDIR' : 'ENOENT', path);
    },
    async writeFile(path, content, options) {
      if (!(await files.stat(dirname(normalize(path))))) fail('ENOENT', path);
      await files.write(normalize(path), content, options?.mode).catch((error) => rethrow(error, path));
    },
    async appendFile(path, content) {
      const before = (await files.read(normalize(path))) ?? new Uint8Array();
      return fs.writeFile(path, concat([before, toBytes(content)]));
    },
    async mkdir(path, options) {
      if (!options?.recursive) {
        if (await fs.stat(path)) fail('EEXIST', path);
        await existing(node, dirname(normalize(path)));
      }
      await files.mkdir(normalize(path)).catch((error) => rethrow(error, path));
    },
    async remove(path, options) {
      if (endsInDots.test(path) || normalize(path) === '/') fail('EINVAL', path);
      const { type } = (await fs.lstat(path)) ?? fail('ENOENT', path);
      if (type === 'directory' && !options?.recursive && (await fs.readdir(path)).length > 0) fail('ENOTEMPTY', path);
      await files.remove(normalize(path));
    },
    sync: async () => {},
    async hold(path) {
      const [stats, content] = await Promise.all([fs.stat(path), files.read(normalize(path))]);
      return {
        release() {},
        abort() {
          if (!stats) return fs.remove(path);
          return content ? fs.writeFile(path, content) : undefined;
        },
      };
    },
  };
  return inFolder(fs, '/root');
}
