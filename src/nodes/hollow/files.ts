// The files that a hollow node's containers see. A pod's own volumes are in memory. Disks and hostPath mounts are in
// the node's file system, so they survive a power cycle.

import { cleanPath } from '../../base/files/path.ts';
import { concat } from '../../base/lib/encoding/bytes.ts';
import type { FileStore } from '../../kubernetes/cri/file-store.ts';
import { isWithin } from '../../kubernetes/cri/node-files.ts';
import type { VolumeFile } from '../../kubernetes/cri/node-os.ts';
import type { Mount } from '../../kubernetes/cri/runtime.ts';

/** Volumes that start empty, so their contents are fully known, unlike those of a hostPath. */
const simulatedVolumes = /^\/(var\/lib\/kubelet\/pods|disks)\//;
const podVolumes = /^\/var\/lib\/kubelet\/pods\//;

export const isSimulatedVolume = (hostPath: string): boolean => simulatedVolumes.test(hostPath);

export class HollowFiles {
  private readonly files = new Map<string, Uint8Array>();
  /** Directories that commands have created in the pods' own volumes. */
  private readonly directories = new Set<string>();
  readonly host: FileStore;
  /** Called with the host path of a file or directory that is being changed. */
  onChange: ((path: string) => void) | undefined;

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

  /** Removes a directory recursively. */
  remove(directory: string): void {
    this.onChange?.(directory);
    for (const path of this.files.keys()) if (path.startsWith(`${directory}/`)) this.files.delete(path);
    for (const path of this.directories) if (isWithin(path, directory)) this.directories.delete(path);
  }

  isDirectory(path: string): boolean {
    if (this.directories.has(path) || this.host.isDirectory(path)) return true;
    return this.paths().some((each) => each.startsWith(`${path}/`));
  }

  /** The files and directories of the pods' own volumes. */
  paths(): string[] {
    return [...this.directories, ...this.files.keys()];
  }

  /** Creates a directory and its parents at a container path. */
  makeMountedDirectory(mounts: readonly Mount[], path: string): void {
    const target = resolveMount(mounts, path);
    if (!target || target.readonly) return;
    const hostPath = cleanPath(target.hostPath);
    this.onChange?.(hostPath);
    if (podVolumes.test(hostPath)) this.directories.add(hostPath);
    else if (!this.host.isDirectory(hostPath)) this.host.put(hostPath, undefined).catch(() => {}); // no write errors
  }

  /** Reads a container path. Null if its volume has no such file; undefined if the path is not simulated. */
  readMounted(mounts: readonly Mount[], path: string): Uint8Array | null | undefined {
    const hostPath = resolveMount(mounts, path)?.hostPath;
    if (hostPath === undefined) return undefined;
    return this.read(hostPath) ?? (simulatedVolumes.test(hostPath) ? null : undefined);
  }

  /**
   * Writes a container path. The write is visible at once. Outside a pod's own volumes it is durable when this resolves,
   * except for an append to a large file on a disk. Writes outside mounts are discarded, since they would not outlive
   * the container.
   */
  async writeMounted(mounts: readonly Mount[], write: { file: string; content: string; append: boolean }) {
    const target = resolveMount(mounts, write.file);
    if (!target || target.readonly) return;
    this.onChange?.(target.hostPath);
    const added = new TextEncoder().encode(write.content);
    // A loop that logs to a PVC must not store the whole file again for each line.
    if (write.append && isWithin(target.hostPath, '/disks')) return this.host.append(target.hostPath, added);
    const before = write.append ? (this.read(target.hostPath) ?? new Uint8Array()) : new Uint8Array();
    const joined = concat([before, added]);
    if (podVolumes.test(target.hostPath)) this.files.set(target.hostPath, joined);
    else await this.host.put(target.hostPath, joined);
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
