// hostPath volumes on a Docker node. A path such as /mnt/data is in the node's own folder, as it is in the node's
// container in kind. A system directory can only mean that of the engine's host.

import { constants, statSync } from 'node:fs';
import { posix } from 'node:path';
import { isWithin } from '../../../kubernetes/cri/node-files.ts';
import { type Mount, RuntimeError } from '../../../kubernetes/cri/runtime.ts';
import type { DockerHost } from '../host/host.ts';
import { runOnHost } from '../host/host-tools.ts';
import { requireHostAccess } from '../runtime/host-access.ts';
import { hasHostAccess } from '../settings.ts';
import type { DataVolumes } from './data-volumes.ts';
import { mountAt, mountsOf } from './node-mounts.ts';
import { findInVolumes, ignoreMissing, nodePathOf, statInVolume } from './volume-files.ts';

const systemTrees = [
  ...['/bin', '/boot', '/dev', '/etc', '/home', '/lib', '/lib64', '/proc', '/root', '/run', '/sbin', '/sys', '/usr'],
  ...['/var/lib/containerd', '/var/lib/docker', '/var/lib/kubelet', '/var/log', '/var/run', '/Users'],
];

const { S_IFMT, S_IFDIR, S_IFREG, S_IFSOCK, S_IFCHR, S_IFBLK } = constants;

const kinds: Readonly<Record<string, { format: number; name: string }>> = {
  DirectoryOrCreate: { format: S_IFDIR, name: 'directory' },
  Directory: { format: S_IFDIR, name: 'directory' },
  FileOrCreate: { format: S_IFREG, name: 'file' },
  File: { format: S_IFREG, name: 'file' },
  Socket: { format: S_IFSOCK, name: 'socket file' },
  CharDevice: { format: S_IFCHR, name: 'character device' },
  BlockDevice: { format: S_IFBLK, name: 'block device' },
};

const directoryMode = S_IFDIR | 0o755;

/** The st_mode with which each type creates a missing path. */
const creationModes: Readonly<Record<string, number>> = {
  // containerd creates a missing path as a directory.
  '': directoryMode,
  DirectoryOrCreate: directoryMode,
  FileOrCreate: S_IFREG | 0o644,
};

/** Directories of the node that every real node has, in which FileOrCreate can create a file. */
const standardDirectories = new Map([
  ...['mnt', 'opt', 'srv', 'var'].map((name) => [name, directoryMode] as const),
  ['tmp', S_IFDIR | 0o1777],
]);

/** Whether a normalized path is a system directory, is in one, or contains one. */
const isSystemPath = (path: string) => systemTrees.some((tree) => isWithin(path, tree) || isWithin(tree, path));

/** See NodeOs.hostPath. */
export async function prepareHostPath(
  host: DockerHost,
  volumes: DataVolumes,
  path: string,
  type: string,
  namespace?: string,
): Promise<string> {
  const normalized = posix.resolve('/', path);
  const isOnHost = await isPathOfHost(host, volumes, normalized, namespace);
  if (isOnHost) requireHostAccess(host, namespace, `the hostPath ${path}, which is outside the node's own folder,`);
  const folder = isOnHost ? '' : await volumes.nodeFolder();
  const creationMode = creationModes[type];
  const kind = kinds[type];
  const stat = isOnHost
    ? statOnHost(host, normalized, creationMode)
    : statInFolder(host, folder, normalized, creationMode);
  const mode = await (kind ? stat.catch(ignoreMissing) : stat);
  if (kind && ((mode ?? 0) & S_IFMT) !== kind.format)
    throw new RuntimeError('FailedPrecondition', `hostPath type check failed: ${path} is not a ${kind.name}`);
  return folder + normalized;
}

/**
 * On a node that stands for the engine's host, a path stays where it exists, so that changing the flag never gives a pod
 * an empty volume in place of its data. A new path is on the host only if host access is allowed.
 */
async function isPathOfHost(
  host: DockerHost,
  volumes: DataVolumes,
  path: string,
  namespace?: string,
): Promise<boolean> {
  if (mountAt(mountsOf(host), path)) return false;
  if (isSystemPath(path)) return true;
  if (!host.settings.nodeIsHost) return false;
  const existsOnHost = async (each: string) => each === '/' || (await statOnHost(host, each).catch(ignoreMissing));
  if (await existsOnHost(path)) return true;
  if (!hasHostAccess(host.settings, namespace)) return false;
  // Creating a path also creates its parents, which would hide those in the node's folder.
  let firstMissing = path;
  while (!(await existsOnHost(posix.dirname(firstMissing)))) firstMissing = posix.dirname(firstMissing);
  const inFolder = { root: await volumes.nodeFolder(), volume: '', path: firstMissing };
  return !(await statInVolume(host, inFolder).catch(ignoreMissing));
}

/** As `statInVolume`, but follows any symlink. */
async function statOnHost(host: DockerHost, path: string, mode?: number): Promise<number> {
  const create = mode === directoryMode ? 'mkdir -p "$1"' : ': >"$1"';
  const script = `[ -e "$1" ] || ${mode ? create : 'exit'}; stat -L -c %f "$1"`;
  return Number.parseInt(await runOnHost(await host.node(), ['sh', '-c', script, 'sh', path]), 16);
}

async function statInFolder(host: DockerHost, root: string, path: string, mode?: number): Promise<number> {
  const [, top = ''] = path.split('/');
  const standardMode = standardDirectories.get(top);
  if (standardMode) await statInVolume(host, { root, volume: '', path: top }, standardMode);
  return statInVolume(host, (await findInVolumes(host, root, path)) ?? { root, volume: '', path }, mode);
}

/** Adds the node's mounts that are below a container's hostPath, as a recursive bind mount would have them. */
export async function withNestedMounts(host: DockerHost, mounts: Mount[]): Promise<Mount[]> {
  const ofNode = mountsOf(host).toReversed();
  if (ofNode.length === 0) return mounts;
  const all = [...mounts];
  for (const { hostPath, volumePath = hostPath, containerPath, readonly } of mounts) {
    const parent = await findInVolumes(host, volumePath, hostPath.slice(volumePath.length + 1));
    const nodePath = parent && nodePathOf(parent);
    if (!parent || !nodePath) continue;
    for (const { source, target } of ofNode.filter((each) => each.target.startsWith(`${nodePath}/`))) {
      const below = target.slice(nodePath.length);
      const mountPoint = posix.join(containerPath, below);
      if (all.some((each) => each.containerPath === mountPoint)) continue;
      // The engine cannot create a mount point below a read-only mount.
      const mode = statSync(source).isDirectory() ? directoryMode : creationModes['FileOrCreate'];
      await statInVolume(host, { ...parent, path: posix.dirname(parent.path + below) }, directoryMode);
      await statInVolume(host, { ...parent, path: parent.path + below }, mode);
      all.push({ hostPath: hostPath + below, volumePath, containerPath: mountPoint, readonly });
    }
  }
  return all;
}

/**
 * The engine refuses HostToContainer for a path of the host whose mount is private, as / is in Docker Desktop and WSL.
 * Nothing could propagate from it, and node-exporter needs nothing to.
 */
export async function withPossiblePropagation(host: DockerHost, mount: Mount): Promise<Mount> {
  const { propagation, ...withoutPropagation } = mount;
  if (propagation !== 'HostToContainer') return mount;
  const { agent, hostPid } = await host.node();
  const [mountInfo] = await agent.read([`/proc/${hostPid}/mountinfo`]);
  const [deepest] = new TextDecoder()
    .decode(mountInfo)
    .split('\n')
    .map((line) => ({ point: line.split(' ')[4] ?? '', propagates: / (?:shared|master):\d/.test(line) }))
    .filter(({ point }) => point && isWithin(mount.hostPath, point))
    .toReversed()
    .toSorted((a, b) => b.point.length - a.point.length);
  return deepest?.propagates ? mount : withoutPropagation;
}
