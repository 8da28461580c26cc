// Files in the volumes of pods. A running pod can replace any of them with a symlink, so no program of the host is
// given such a path: the agent resolves it, once and without leaving the volume (agent/volumes.c).

import { posix } from 'node:path';
import { collect } from '../../../base/lib/encoding/bytes.ts';
import { subPathEscapes } from '../../../kubernetes/api/node-messages.ts';
import { isWithin } from '../../../kubernetes/cri/node-files.ts';
import { RuntimeError } from '../../../kubernetes/cri/runtime.ts';
import { exitCodeOf } from '../../machine/agent.ts';
import type { DockerHost } from '../host/host.ts';
import { dataVolumePrefix, lostVolumeError } from './data-volumes.ts';
import { type BoundMount, mountAt, mountsOf } from './node-mounts.ts';
import { inspectVolume } from './protected-volumes.ts';

/** A path, split where pods begin to control it. */
export interface VolumePath {
  /** A directory of the host that no pod can replace: a pod's volume, a disk or the node's folder. */
  root: string;
  /** The directory below `root` that a pod names as its volume. */
  volume: string;
  /** Below `volume`. */
  path: string;
  /** If set, `root` is this mount's, in the node's container. */
  mount?: BoundMount;
}

/** The exit codes of agent/volumes.c. */
const exitCodes = { escapes: 3, missing: 4 };

const podVolume = /^\/pods\/[^/]+\/(?:volumes|memory)\/[^/]+/;
const dataVolume = /^(?:volume-[^/]+\/_data\/data|files-[^/]+\/_data)(?=\/|$)/;
const nodeFolder = /files-[^/]+\/_data$/;
const decoder = new TextDecoder();

async function rootOf(host: DockerHost, path: string): Promise<string | undefined> {
  const directory = await host.directory();
  // The engine keeps every volume at VOLUMES/NAME/_data.
  const dataVolumes = `${posix.resolve(directory, '../..')}/${dataVolumePrefix(host.cluster)}`;
  const [prefix, pattern] = isWithin(path, directory) ? [directory, podVolume] : [dataVolumes, dataVolume];
  const match = path.startsWith(prefix) && pattern.exec(path.slice(prefix.length));
  const root = match ? prefix + match[0] : undefined;
  if (!root || root !== posix.normalize(root)) return undefined;
  if (pattern === dataVolume) await requireDataVolume(host, root.slice(0, root.lastIndexOf('/_data')));
  return root;
}

/** The user can remove a volume by its name while a pod has it. */
async function requireDataVolume(host: DockerHost, directory: string): Promise<void> {
  const node = await host.node();
  await node.agent.batch(['exists', host.pathInNode(node, directory), 'd']).catch(async (error: unknown) => {
    const name = posix.basename(directory);
    throw (await inspectVolume(host.docker, name)) ? error : lostVolumeError(name);
  });
}

/** `path` is relative to `volume`. Undefined if that is not in one of the cluster's Docker volumes. */
export async function findInVolumes(host: DockerHost, volume: string, path = ''): Promise<VolumePath | undefined> {
  const root = await rootOf(host, volume);
  if (root === undefined) return undefined;
  const found = { root, volume: volume.slice(root.length), path };
  const nodePath = nodePathOf(found);
  const mount = nodePath === undefined ? undefined : mountAt(mountsOf(host), nodePath);
  if (!nodePath || !mount) return found;
  const inMount = (each: string) => each.slice(mount.target.length);
  return isWithin(found.volume, mount.target)
    ? { root: mount.root, volume: inMount(found.volume), path, mount }
    : { root: mount.root, volume: '', path: inMount(nodePath), mount };
}

/** The path as a hostPath names it. Undefined unless it is in the node's folder or in one of its mounts. */
export function nodePathOf({ root, volume, path, mount }: VolumePath): string | undefined {
  return mount || nodeFolder.test(root) ? posix.resolve(`/${mount?.target ?? ''}/${volume}/${path}`) : undefined;
}

/** Rejects with PermissionDenied if the path leaves its volume, and with NotFound if it does not exist. */
export async function runInVolume(
  host: DockerHost,
  subcommand: 'volume-stat' | 'volume-read' | 'pin',
  { root, volume, path, mount }: VolumePath,
  argument: string | number,
): Promise<Uint8Array> {
  const { agent, hostPid, pid } = await host.node();
  const args = mount ? [pid, root, volume, path, argument, hostPid] : [hostPid, root, volume, path, argument];
  const stream = agent.exec({ command: ['/agent', subcommand, ...args].map(String) });
  const [stdout, stderr, result] = await Promise.all([collect(stream.stdout), collect(stream.stderr), stream.result]);
  const exitCode = exitCodeOf(result);
  if (exitCode === 0) return stdout;
  if (exitCode === exitCodes.escapes)
    throw new RuntimeError('PermissionDenied', `${volume}${volume && path && '/'}${path}: ${subPathEscapes}`);
  throw new RuntimeError(exitCode === exitCodes.missing ? 'NotFound' : 'InvalidArgument', decoder.decode(stderr));
}

/** Resolves with the file's st_mode. If it is missing, `mode` is that of a new one, or `inherit` for the volume's. */
export async function statInVolume(host: DockerHost, path: VolumePath, mode?: number | 'inherit'): Promise<number> {
  return Number(decoder.decode(await runInVolume(host, 'volume-stat', path, mode ?? 0)));
}

/** Rethrows unless a file is missing or of the wrong type. */
export function ignoreMissing(error: unknown): undefined {
  if (error instanceof RuntimeError && ['NotFound', 'InvalidArgument'].includes(error.reason)) return undefined;
  throw error;
}
