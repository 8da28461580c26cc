// This machine's files, for kubectl's reader of manifests.

import { createReadStream } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { KubectlFiles } from '../../../tools/kubectl/io.ts';
import { expandHome } from './expand-home.ts';

const absentCodes = ['ENOENT', 'ENOTDIR'];

function statOf(path: string) {
  return stat(path).catch((error: NodeJS.ErrnoException) => {
    if (absentCodes.includes(error.code ?? '')) return undefined;
    throw error;
  });
}

/** Reads a file or a pipe, such as that of `<(helm template .)`, but stops once it has more than `maxBytes`. */
async function readUpTo(path: string, maxBytes: number): Promise<Uint8Array> {
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of createReadStream(path)) {
    chunks.push(chunk);
    length += chunk.length;
    if (length > maxBytes) break;
  }
  return Buffer.concat(chunks);
}

/** As with kubectl, a link to a folder is not followed. */
async function namesIn(folder: string, recursive: boolean): Promise<string[]> {
  const names: string[] = [];
  for (const entry of await readdir(folder, { withFileTypes: true })) {
    const name = entry.isDirectory() ? `${entry.name}/` : entry.name;
    const below = recursive && entry.isDirectory() ? await namesIn(join(folder, entry.name), recursive) : [];
    names.push(name, ...below.map((each) => name + each));
  }
  return names;
}

/** A file that is longer than `maxBytes` is cut off somewhere after that, for the caller to refuse it. */
export const localFiles = (maxBytes: number): KubectlFiles => ({
  async read(name) {
    const path = expandHome(name) ?? name;
    const stats = await statOf(path);
    return stats && !stats.isDirectory() ? readUpTo(path, maxBytes) : undefined;
  },
  async list(name, { recursive = false } = {}) {
    const path = expandHome(name) || '.';
    return (await statOf(path))?.isDirectory() ? namesIn(path, recursive) : undefined;
  },
});
