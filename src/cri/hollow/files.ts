// The files that a hollow node's containers see: volumes in memory, and hostPath mounts in the node's file system.

import { concat } from '../../lib/encoding/bytes.ts';
import type { FileStore } from '../file-store.ts';
import type { VolumeFile } from '../node-os.ts';
import type { Mount } from '../runtime.ts';

/** Volumes that begin empty and hold only what is written here; of a hostPath directory nothing is known. */
const madeHere = /^\/(var\/lib\/kubelet\/pods|disks)\//;

export class HollowFiles {
  private readonly files = new Map<string, Uint8Array>();
  readonly host: FileStore;

  constructor(host: FileStore) {
    this.host = host;
  }

  /** Replaces everything under a directory that an earlier call wrote there. */
  replace(directory: string, files: readonly VolumeFile[]): void {
    this.remove(directory);
    for (const file of files) this.files.set(`${directory}/${file.path}`, file.content.slice());
  }

  read(path: string): Uint8Array | undefined {
    return this.files.get(path) ?? this.host.peek(path);
  }

  /** Forgets a directory and all below. */
  remove(directory: string): void {
    for (const path of this.files.keys()) if (path.startsWith(`${directory}/`)) this.files.delete(path);
  }

  /** Reads a path as a container with these mounts sees it: null if its volume has no such file, undefined if it lies in no volume made here. */
  readMounted(mounts: readonly Mount[], path: string): Uint8Array | null | undefined {
    const hostPath = resolveMount(mounts, path)?.hostPath;
    if (hostPath === undefined) return undefined;
    return this.read(hostPath) ?? (madeHere.test(hostPath) ? null : undefined);
  }

  /** Writes a path as a container would. What lies in no mount is forgotten with the container, so it is not kept at all. */
  writeMounted(mounts: readonly Mount[], write: { file: string; content: string; append: boolean }): void {
    const target = resolveMount(mounts, write.file);
    if (!target || target.readonly) return;
    const before = write.append ? (this.read(target.hostPath) ?? new Uint8Array()) : new Uint8Array();
    const added = new TextEncoder().encode(write.content);
    const joined = concat([before, added]);
    if (madeHere.test(target.hostPath)) this.files.set(target.hostPath, joined);
    else this.host.put(target.hostPath, joined).catch(() => {}); // simulated commands have no write errors
  }
}

export function resolveMount(
  mounts: readonly Mount[],
  path: string,
): { hostPath: string; readonly: boolean } | undefined {
  let best: Mount | undefined;
  for (const mount of mounts) {
    const covers = path === mount.containerPath || path.startsWith(`${mount.containerPath.replace(/\/$/, '')}/`);
    if (covers && mount.containerPath.length > (best?.containerPath.length ?? -1)) best = mount;
  }
  if (!best) return undefined;
  return {
    hostPath: best.hostPath + path.slice(best.containerPath.replace(/\/$/, '').length),
    readonly: best.readonly,
  };
}
