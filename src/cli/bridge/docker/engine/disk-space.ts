// Checks the free space of an engine on this computer. The API does not report it, so one in a VM cannot be checked.

import { statfs } from 'node:fs/promises';
import { hostname } from 'node:os';
import { fullDiskRemedy } from '../../../../nodes/docker/client/remedies.ts';
import type { EngineInfo } from './support.ts';

const mebibyte = 2 ** 20;
const minFreeBytes = 16 * mebibyte;

/** Rejects if there is no room even for nodes without pods. */
export async function checkDiskSpace({ Name, DockerRootDir }: EngineInfo): Promise<void> {
  if (Name !== hostname()) return;
  const disk = await statfs(DockerRootDir).catch(() => undefined);
  if (!disk) return;
  // The engine runs as root, so it can also use the reserved blocks.
  const freeBytes = disk.bfree * disk.bsize;
  if (freeBytes >= minFreeBytes) return;
  const free = `${Math.floor(freeBytes / mebibyte)} MiB free in ${DockerRootDir}`;
  throw new Error(`the Docker engine's disk is full, with ${free}: ${fullDiskRemedy}`);
}
