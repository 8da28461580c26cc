// The engine resolves a mount's source when the container starts, and follows any symlink that a pod has put there by
// then. As the kubelet does for a subPath, the node therefore bind-mounts such a source at a path that no pod can
// reach, and gives the engine that path.
// Invariant: these mount points are outside every volume, so removing a volume cannot delete files through them.

import { randomUUID } from 'node:crypto';
import { posix } from 'node:path';
import { Serial } from '../../../lib/async/serial.ts';
import { type Mount, RuntimeError } from '../../runtime.ts';
import type { DockerHost } from '../host/host.ts';
import { runAgent } from '../host/host-tools.ts';
import { pinDirectory } from '../host/mount-cleanup.ts';
import { requireHostAccess } from '../runtime/host-access.ts';
import { withNestedMounts, withPossiblePropagation } from './host-paths.ts';
import { findInVolumes, runInVolume } from './volume-files.ts';

/** The kubelet's directory for a termination message. A pod gets only the file, and so cannot replace it. */
const terminationDirectory = /\/volumes\/termination-log\.[^/]+$/;

export class PinnedMounts {
  private readonly host: DockerHost;
  /** Removing the last mount point also removes the directory. */
  private readonly changes = new Serial();

  constructor(host: DockerHost) {
    this.host = host;
  }

  /** Calls `create` with the mounts for the engine. Rejects if the pod may not have one of them. */
  async withPinned<T>(
    sandboxId: string,
    namespace: string,
    mounts: Mount[],
    create: (mounts: Mount[]) => Promise<T>,
  ): Promise<T> {
    const prefix = `${sandboxId}.${randomUUID()}.`;
    const pinned: Mount[] = [];
    try {
      for (const [i, mount] of (await withNestedMounts(this.host, mounts)).entries())
        pinned.push(await this.pin(mount, namespace, prefix + i));
      return await create(pinned);
    } catch (error) {
      await this.unpin(prefix).catch(() => {}); // they are also removed with the sandbox
      throw error;
    }
  }

  /** Removes the mount points among the mount sources of a removed container. */
  async removeSources(sources: readonly string[]): Promise<void> {
    const directory = await this.directory();
    for (const source of sources) if (posix.dirname(source) === directory) await this.unpin(posix.basename(source));
  }

  removeAllOf(sandboxId: string): Promise<void> {
    return this.unpin(`${sandboxId}.`);
  }

  private async pin(mount: Mount, namespace: string, name: string): Promise<Mount> {
    const { hostPath, volumePath = hostPath, containerPath } = mount;
    const source = await findInVolumes(this.host, volumePath, hostPath.slice(volumePath.length + 1));
    if (!source) {
      requireHostAccess(this.host, namespace, `the mount at ${containerPath}, which is outside the node's own folder,`);
      return withPossiblePropagation(this.host, mount);
    }
    if (terminationDirectory.test(source.root)) {
      if (hostPath === `${source.root}/termination-log`) return mount;
      throw new RuntimeError('InvalidArgument', `the volume at ${containerPath} has an invalid name`);
    }
    if (hostPath === source.root) return mount;
    const target = `${await this.directory()}/${name}`;
    await this.changes.run(() => runInVolume(this.host, 'pin', source, target));
    return { ...mount, hostPath: target, readonly: mount.readonly || Boolean(source.mount?.readOnly) };
  }

  private async unpin(prefix: string): Promise<void> {
    const [node, directory] = await Promise.all([this.host.node(), this.directory()]);
    await this.changes.run(() => runAgent(node, 'unpin', [directory, prefix]));
  }

  private async directory(): Promise<string> {
    return pinDirectory(await this.host.directory());
  }
}
