// Lists the content of a folder that the user has dropped.

import type { LocalFile } from './local-files.ts';

export const skipped = /(^|\/)(\.git|node_modules|\.terraform|__pycache__)(\/|$)/;

/** Appends to `found`, until that has more than `limit` entries. */
export async function walk(
  folder: FileSystemDirectoryEntry,
  path: string,
  found: LocalFile[],
  limit: number,
): Promise<void> {
  const reader = folder.createReader();
  for (let isFirst = true; ; isFirst = false) {
    const entries = await new Promise<FileSystemEntry[]>((resolve, reject) => reader.readEntries(resolve, reject));
    if (entries.length === 0 && isFirst) found.push({ name: path, file: new File([], '') });
    if (entries.length === 0) return;
    for (const entry of entries) {
      const name = path + entry.name;
      if (skipped.test(name) || found.length > limit) continue;
      if (entry.isDirectory) await walk(entry as FileSystemDirectoryEntry, `${name}/`, found, limit);
      else
        found.push({
          name,
          file: await new Promise<File>((resolve, reject) => (entry as FileSystemFileEntry).file(resolve, reject)),
        });
    }
  }
}
