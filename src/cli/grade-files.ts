// Lists the files that `drydock grade` was given. Each is read only when its turn comes.

import { lstatSync, readdirSync, type Stats, statSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { basename, join, resolve, sep } from 'node:path';
import { isIgnored } from '../lessons/assignment-grading/entries.ts';
import { printable } from '../lessons/assignment-grading/outcome.ts';
import { type FileContent, maxBytes } from '../lessons/assignment-grading/submission-file.ts';

export interface FoundFile extends FileContent {
  path: string;
  location: Buffer;
}

/** `location` is in bytes, because names from a Windows archive need not be UTF-8. */
function* walk(path: string, location: Buffer, known?: Stats): Generator<FoundFile> {
  try {
    const stats = known ?? lstatSync(location);
    if (stats.isFile()) {
      const arrayBuffer = async () => new Uint8Array(await readFile(location)).buffer;
      yield { path, location, size: stats.size, arrayBuffer };
    } else if (stats.isDirectory()) {
      const names = readdirSync(location, 'buffer').sort(Buffer.compare);
      const wanted = names.filter((name) => !isIgnored(`${name}`));
      // A student who handed in only such files has no row.
      if (wanted.length === 0) console.error(`Skipped ${printable(path)}: it holds no program or submission`);
      for (const name of wanted) yield* walk(join(path, `${name}`), Buffer.concat([location, Buffer.from(sep), name]));
    } else {
      // A student's link could point to somebody else's solution.
      throw new Error('It is a symbolic link or a special file, and was not read.');
    }
  } catch (error) {
    yield { path, location, size: 0, arrayBuffer: () => Promise.reject(error) };
  }
}

/** Throws if a path does not exist. */
export function findFiles(paths: readonly string[]): FoundFile[] {
  const found = paths.flatMap((path) => {
    const stats = statSync(path, { throwIfNoEntry: false });
    if (!stats) throw new Error(`${printable(path)}: no such file or directory`);
    // A shell pattern also matches drydock.d.ts and node_modules. It does not match hidden names, such as "..".
    const name = basename(path);
    if (name.startsWith('.') || !isIgnored(name)) return [...walk(path, Buffer.from(resolve(path)), stats)];
    console.error(`Skipped ${printable(path)}: not the name of a program or a submission`);
    return [];
  });
  // Arguments can overlap, as with class/**.
  return [...new Map(found.map((file) => [file.location.toString('hex'), file])).values()];
}

/** Throws if the operating system cannot read the file, for which its author is not to blame. */
export async function checkReadable(file: FoundFile): Promise<void> {
  // An oversized file gets its row without being read.
  if (file.size > maxBytes) return;
  await file.arrayBuffer().catch((error: NodeJS.ErrnoException) => {
    if (error.syscall) throw new Error(`${printable(file.path)} cannot be read: ${error.code}`);
  });
}
