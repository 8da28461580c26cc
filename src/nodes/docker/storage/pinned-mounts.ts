// The engine resolves a mount's source when the container starts, and follows any symlink that a pod has put there by
// then. As the kubelet does for a subPath, the node therefore bind-mounts such a source at a path that no pod can
// reach, and gives the engine that path.
// Invariant: these mount points are outside every volume, so removing a volume cannot delete files through them.

import { randomUUID } from 'node:crypto';
import { posix } from 'node:path';
import { isWithin } from '../../../kubernetes/cri/node-files.ts';
import { type Mount, type PodSandboxStatus, RuntimeError } from '../../../kubernetes/cri/runtime.ts';
import type { DockerHost } from '../host/host.ts';
import { runAgent } from '../host/host-tools.ts';
import { pinDirectory } from '../host/node-resources.ts';
import type { Inspected } from '../runtime/containers.ts';
import { requireHostAccess } from '../runtime/host-access.ts';
import { withNestedMounts, withPossiblePropagation } from './host-paths.ts';
import { bindsOwnFiles, type EngineMount, linkPrefix, linkTo, removeLinks } from './link-volumes.ts';
import { findInVolumes, runInVolume, type VolumePath } from './volume-files.ts';

/** The kubelet's directory for a termination message. A pod gets only the file, and so cannot replace it. */
const terminationDirectory = /\/volumes\/termination-log\.[^/]+$/;

/** Replaces the bind mounts that the engine would resolve in another file system. */
export type AdaptMounts = (mounts: EngineMount[]) => Promise<EngineMount[]>;

/** The names of mounts are POD_UID.SANDBOX_ID.RANDOM.INDEX, so that any of the first three selects some. */
const prefixOf = ({ id, metadata }: PodSandboxStatus) => `${metadata.uid}.${id}.`;

const directoryOf = async (host: DockerHost) => pinDirectory(await host.directory());

/** Removes the mount points whose names start with `prefix`, and their link volumes. */
export async function unpin(host: DockerHost, prefix: string): Promise<void> {
  const [node, directory] = await Promise.all([host.node(), directoryOf(host)]);
  await host.pinChanges.run(() => runAgent(node, 'unpin', [directory, prefix]));
  await removeLinks(host.docker, prefix);
}

export class PinnedMounts {
  private readonly host: DockerHost;
  private bindsWork: Promise<boolean> | undefined;

  constructor(host: DockerHost) {
    this.host = host;
  }

  /** Calls `create` with the mounts for the engine. Rejects if the pod may not have one of them. */
  async withPinned<T>(
    sandbox: PodSandboxStatus,
    mounts: Mount[],
    create: (mounts: Mount[], adapt: AdaptMounts) => Promise<T>,
  ): Promise<T> {
    const prefix = `${prefixOf(sandbox)}${randomUUID()}.`;
    let count = 0;
    const nextName = () => prefix + count++;
    const pinned: Mount[] = [];
    try {
      for (const mount of await withNestedMounts(this.host, mounts))
        pinned.push(await this.pin(mount, sandbox.metadata.namespace, nextName()));
      return await create(pinned, (binds) => this.adapt(sandbox.id, binds, nextName));
    } catch (error) {
      await unpin(this.host, prefix).catch(() => {}); // they are also removed with the sandbox
      throw error;
    }
  }

  /** Removes the mount points of a removed container. */
  async removeSources(mounts: Inspected['Mounts']): Promise<void> {
    const directory = await directoryOf(this.host);
    for (const { Source, Name } of mounts) {
      const isLink = Name?.startsWith(linkPrefix);
      if (!isLink && posix.dirname(Source) !== directory) continue;
      const name = Name?.slice(linkPrefix.length) || posix.basename(Source);
      return unpin(this.host, name.replace(/\d+$/, ''));
    }
  }

  removeAllOf(sandbox: PodSandboxStatus): Promise<void> {
    return unpin(this.host, prefixOf(sandbox));
  }

  private async adapt(sandboxId: string, binds: EngineMount[], nextName: () => string): Promise<EngineMount[]> {
    const { host } = this;
    this.bindsWork ??= bindsOwnFiles(host, `${await host.podFiles(sandboxId)}/hostname`);
    const bindsWork = await this.bindsWork.catch((error: unknown) => {
      this.bindsWork = undefined;
      throw error;
    });
    if (bindsWork) return binds;
    const [pins, volumes] = [await directoryOf(host), posix.resolve(await host.directory(), '../..')];
    const adapted: EngineMount[] = [];
    for (const bind of binds) {
      const { dir, base } = posix.parse(bind.Source);
      if (dir === pins) adapted.push(await linkTo(host, bind.Source, bind));
      else if (isWithin(dir, volumes))
        adapted.push(await linkTo(host, await this.pinAs({ root: dir, volume: '', path: base }, nextName()), bind));
      // A path of the host means what it does for `docker run`.
      else adapted.push(bind);
    }
    return adapted;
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
    const target = await this.pinAs(source, name);
    return { ...mount, hostPath: target, readonly: mount.readonly || Boolean(source.mount?.readOnly) };
  }

  /** Resolves with the mount point. */
  private async pinAs(source: VolumePath, name: string): Promise<string> {
    const target = `${await directoryOf(this.host)}/${name}`;
    await this.host.pinChanges.run(() => runInVolume(this.host, 'pin', source, target));
    return target;
  }
}
