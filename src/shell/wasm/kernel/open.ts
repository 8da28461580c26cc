// Opens regular files and directories.

import { toBytes } from '../../../base/lib/encoding/bytes.ts';
import { type Attributes, direntSize, fail, O } from '../protocol.ts';
import { type ListedEntry, type OpenFile, seekTarget } from './descriptors.ts';
import type { Draft } from './draft.ts';
import { attributesOf, defaultFiles, type Files } from './files.ts';

const SEEK = { SET: 0, CUR: 1, END: 2 };

/** A position in content that may change. */
function cursorIn(content: () => Uint8Array) {
  let position = 0;
  return {
    read(size: number): Uint8Array {
      const bytes = content().subarray(position, position + size);
      position += bytes.length;
      return bytes;
    },
    seek(offset: number, whence: number): number {
      position = seekTarget(offset, whence, position, content().length);
      return position;
    },
  };
}

function openDraft(files: Files, draft: Draft, flags: number): OpenFile {
  const { read, seek } = cursorIn(() => draft.content);
  const writing = {
    write(bytes: Uint8Array) {
      const end = seek(bytes.length, flags & O.APPEND ? SEEK.END : SEEK.CUR);
      files.resize(draft, Math.max(end, draft.attributes.size));
      draft.write(bytes, end - bytes.length);
    },
    truncate: (size: number) => files.resize(draft, size),
  };
  if (flags & O.TRUNC) writing.truncate(0);
  draft.openCount++;
  return {
    flags,
    get path() {
      return draft.path;
    },
    stat: () => draft.attributes,
    seek,
    ...(flags & O.WRONLY ? {} : { read }),
    ...(flags & O.ACCMODE ? writing : {}),
    close: (wasKilled) => files.close(draft, wasKilled),
  };
}

/** Reads a snapshot. Once the reader has reached its end it follows changes, for `tail -f`. */
function openSnapshot(files: Files, path: string, attributes: Attributes, content: Uint8Array): OpenFile {
  const { read, seek } = cursorIn(() => content);
  let hasEnded = false;
  async function refresh(): Promise<void> {
    if (files.draftAt(path)) return;
    const latest = await files.find(path, true);
    if (!latest || latest.ino !== attributes.ino) return;
    if (latest.size === attributes.size && latest.mtime === attributes.mtime) return;
    attributes = latest;
    content = await files.fs.readFile(path);
  }
  return {
    flags: 0,
    path,
    seek,
    async stat() {
      if (seek(0, SEEK.CUR) >= content.length) await refresh();
      return { ...attributes, size: content.length };
    },
    async read(size) {
      if (hasEnded) await refresh();
      const bytes = read(size);
      hasEnded = bytes.length === 0;
      return bytes;
    },
  };
}

function openDirectory(files: Files, path: string, attributes: Attributes): OpenFile {
  let entries: (Attributes & { name: string })[] = [];
  let position = 0;
  return {
    flags: O.DIRECTORY,
    path,
    stat: () => attributes,
    read: () => fail('EISDIR'),
    seek(offset, whence) {
      position = offset + (whence === SEEK.SET ? 0 : position);
      return position;
    },
    async list(size) {
      if (position === 0)
        entries = [
          ...['.', '..'].map((name) => ({ ...attributes, name })),
          ...(await files.fs.readdir(path)).map((entry) => ({
            ...entry,
            ...attributesOf(entry, `${path}/${entry.name}`),
          })),
        ];
      const listed: ListedEntry[] = [];
      for (let used = 0; position < entries.length;) {
        const { name, type, ino } = entries[position]!;
        used += direntSize(toBytes(name).length);
        if (used > size) return listed.length > 0 ? listed : fail('ENAMETOOLONG');
        listed.push({ name, type, ino, position: ++position });
      }
      return listed;
    },
  };
}

const newFile = (path: string, mode: number, mtime: number) =>
  attributesOf({ type: 'file', size: 0, mode, mtime, ino: 0, nlink: 1 }, path);

async function create(files: Files, path: string, flags: number, mode: number, now: number): Promise<Draft> {
  if (/\/\.{0,2}$/.test(path)) fail(path.endsWith('/') ? 'EISDIR' : 'ENOENT');
  await files.checkParent(path);
  if (flags & O.APPEND) {
    // Created at once, so that programs which append concurrently do not replace each other's output.
    await files.changing().appendFile(path, '');
    if (mode !== 0o644) await files.fs.chmod(path, mode);
    return files.createDraft(path, await files.stat(path, true), new Uint8Array());
  }
  const draft = files.createDraft(path, newFile(path, mode, now));
  draft.change({ mode });
  const looksLikeMkstemp = flags & O.RDWR && (mode & 0o077) === 0;
  if (flags & O.EXCL) draft.kind = looksLikeMkstemp ? 'temporary' : 'exclusive';
  return draft;
}

export async function openFile(
  files: Files,
  path: string,
  flags: number,
  mode: number,
  now: number,
): Promise<OpenFile> {
  const follow = !(flags & (O.NOFOLLOW | O.EXCL));
  const writes = Boolean(flags & O.ACCMODE);
  const found = await files.find(path, follow);
  if (!found && flags & O.CREAT) return openDraft(files, await create(files, path, flags, mode, now), flags);
  if (!found && !writes && defaultFiles[path])
    return openSnapshot(files, path, newFile(path, 0o644, now), toBytes(defaultFiles[path]));
  const attributes = found ?? (await files.stat(path, follow));
  if (flags & O.CREAT && flags & O.EXCL) fail('EEXIST');
  if (attributes.type === 'directory')
    return writes ? fail('EISDIR') : openDirectory(files, await files.fs.realpath(path), attributes);
  if (flags & O.DIRECTORY) fail('ENOTDIR');
  if (flags & O.PATH) return { flags, path, stat: () => attributes };
  if (attributes.type === 'symlink') fail('ELOOP');
  const draft = files.draftAt(path);
  if (draft) return openDraft(files, draft, flags);
  if (!writes) return openSnapshot(files, path, attributes, await files.fs.readFile(path));
  const content = flags & O.TRUNC ? undefined : await files.fs.readFile(path);
  return openDraft(files, files.createDraft(path, attributes, content), flags);
}
