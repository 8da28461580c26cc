// Chart archives (.tgz), unpacked in memory within limits.

import { Gunzip, gzipSync } from 'fflate';
import { packTar, unpackTar } from 'modern-tar';
import { cleanPath } from '../../../base/files/path.ts';
import { concat, isGzip } from '../../../base/lib/encoding/bytes.ts';
import type { HelmIo } from '../context.ts';

/** Contents by path within the chart. */
export type Files = Map<string, Uint8Array>;

export const maxChartBytes = 100 * 2 ** 20;
const maxFileBytes = 5 * 2 ** 20;
const maxFiles = 10_000;
/** Deflate expands at most about a thousandfold, so one chunk cannot overshoot the limit by much. */
const chunkBytes = 4096;

/** Shared by an archive and those nested in it. */
export const newBudget = () => ({ bytes: maxChartBytes, files: maxFiles });

export async function decompress(
  io: Pick<HelmIo, 'pause'>,
  bytes: Uint8Array,
  budget = newBudget(),
): Promise<Uint8Array> {
  const parts: Uint8Array[] = [];
  const stream = new Gunzip((part) => {
    budget.bytes -= part.length;
    if (budget.bytes < 0) throw new Error(`decompressed chart is larger than the maximum size ${maxChartBytes}`);
    parts.push(part);
  });
  for (let at = 0; at < bytes.length; at += chunkBytes) {
    stream.push(bytes.subarray(at, at + chunkBytes), at + chunkBytes >= bytes.length);
    await io.pause();
  }
  return concat(parts);
}

export async function unpack(io: HelmIo, bytes: Uint8Array, budget = newBudget()): Promise<Files> {
  if (!isGzip(bytes)) throw new Error('file does not appear to be a gzipped archive');
  const entries = await unpackTar(await decompress(io, bytes, budget), {
    strict: true,
    filter({ name, size, type }) {
      if (--budget.files < 0) throw new Error(`chart has more than ${maxFiles} files`);
      if (size > maxFileBytes)
        throw new Error(`decompressed chart file "${name}" is larger than the maximum file size ${maxFileBytes}`);
      return type === 'file';
    },
  });
  const files: Files = new Map();
  for (const { header, data = new Uint8Array() } of entries) {
    const belowBaseDirectory = header.name.split(/[/\\]/).slice(1);
    const path = cleanPath(belowBaseDirectory.join('/'));
    if (path.startsWith('/')) throw new Error('chart illegally contains absolute paths');
    if (path.startsWith('..')) throw new Error('chart illegally references parent directory');
    if (path === '.') throw new Error(`chart illegally contains content outside the base directory: "${header.name}"`);
    files.set(path, data);
  }
  return files;
}

export async function pack(name: string, files: Files, now: number): Promise<Uint8Array> {
  const mtime = new Date(now);
  const entries = [...files].map(([path, body]) => ({
    header: { name: `${name}/${path}`, size: body.length, mtime },
    body,
  }));
  return gzipSync(await packTar(entries), { mtime: 0 });
}
