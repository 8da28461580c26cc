// What the kubelet does to the volumes of pods on a Docker node. See NodeOs for the methods.
// Invariant: without host access, no name in a pod's spec and no symlink in its volumes leads to a file of the host.

import { posix } from 'node:path';
import { isWithin } from '../../../kubernetes/cri/node-files.ts';
import type { VolumeDirectory, VolumeFile } from '../../../kubernetes/cri/node-os.ts';
import { RuntimeError } from '../../../kubernetes/cri/runtime.ts';
import type { Agent } from '../../machine/agent.ts';
import { atomicWrite, clearWriteCache, subPathCommand } from '../../v86/storage/volumes.ts';
import { openConfinedAgent } from '../host/agent-session.ts';
import type { DockerHost } from '../host/host.ts';
import { runAgent, runOnHost } from '../host/host-tools.ts';
import type { NodeContainer } from '../host/node-container.ts';
import { requireHostAccess } from '../runtime/host-access.ts';
import { findInVolumes, ignoreMissing, runInVolume, statInVolume } from './volume-files.ts';

/** The API server validates these names, but a pod can also be written to etcd or come from a file. */
function fileName(name: string): string {
  if (/^\w[\w.-]*$/.test(name)) return name;
  throw new RuntimeError('InvalidArgument', `invalid name of a pod's directory: ${JSON.stringify(name)}`);
}

const podDirectory = (podUid: string) => `/pods/${fileName(podUid)}`;

/**
 * Mounts a tmpfs at $1 with the options $2, unless there is one: after a reboot only the directory is left. Earlier
 * releases wrote Secrets to the disk, at $3.
 */
const mountMemory = `mkdir -p "$1" && rm -rf "$3" || exit
[ "$(stat -c %d "$1")" != "$(stat -c %d "$1/..")" ] || mount -t tmpfs -o "$2" tmpfs "$1"`;

export class PodVolumes {
  private readonly host: DockerHost;
  private readonly writers = new WeakMap<NodeContainer, Agent>();

  constructor(host: DockerHost) {
    this.host = host;
  }

  async create(podUid: string, volume: string, { medium, sizeLimit, gid }: VolumeDirectory = {}): Promise<string> {
    const kind = medium === 'Memory' ? 'memory' : 'volumes';
    const inVolume = `${podDirectory(podUid)}/${kind}/${fileName(volume)}`;
    const node = await this.host.node();
    const path = (await this.host.directory()) + inVolume;
    // With the setgid bit, new files inherit the directory's group.
    const mode = gid === undefined ? '777' : '2777';
    if (medium === 'Memory') {
      const options = [`mode=${mode}`, ...(gid ? [`gid=${gid}`] : []), ...(sizeLimit ? [`size=${sizeLimit}`] : [])];
      const onDisk = posix.resolve(path, '../../volumes', volume);
      await runOnHost(node, ['sh', '-c', mountMemory, 'sh', path, options.join(), onDisk]);
      return path;
    }
    const nodePath = this.host.pathInNode(node, path);
    const exists = await node.agent.batch(['exists', nodePath, 'd']).then(
      () => true,
      () => false,
    );
    if (exists) return path;
    await node.agent.batch(['mkdir', nodePath, mode]);
    if (gid !== undefined) await node.agent.batch(['chown', nodePath, '0', String(gid)]);
    return path;
  }

  async write(path: string, files: VolumeFile[], now: number): Promise<void> {
    const directory = await this.host.directory();
    if (!isWithin(path, directory)) throw notAVolume(path);
    await atomicWrite(await this.writer(), path.slice(directory.length), files, now);
  }

  async read(path: string, limitBytes: number): Promise<Uint8Array | undefined> {
    const file = await findInVolumes(this.host, path);
    if (!file) throw notAVolume(path);
    return runInVolume(this.host, 'volume-read', file, limitBytes).catch(ignoreMissing);
  }

  async remove(podUid: string): Promise<void> {
    const script = 'for each in "$1"/memory/*; do [ -e "$each" ] && umount -l "$each"; done; rm -rf "$1"';
    const inVolume = podDirectory(podUid);
    clearWriteCache(await this.writer(), inVolume);
    await runOnHost(await this.host.node(), ['sh', '-c', script, 'sh', (await this.host.directory()) + inVolume]);
  }

  async setGroup(path: string, gid: number, onlyIfNeeded: boolean): Promise<void> {
    if ((await findInVolumes(this.host, path))?.root !== path) throw notAVolume(path);
    await runAgent(await this.host.node(), 'volume-group', [path, gid, String(onlyIfNeeded)]);
  }

  async prepareSubPath(path: string, subPath: string, namespace?: string): Promise<void> {
    const inVolume = await findInVolumes(this.host, path, subPath);
    if (inVolume) return void (await statInVolume(this.host, inVolume, 'inherit'));
    requireHostAccess(this.host, namespace, `a subPath of ${path}`);
    await runOnHost(await this.host.node(), subPathCommand(path, subPath));
  }

  /** An agent whose root directory is the node's volume. */
  private async writer(): Promise<Agent> {
    const { host, writers } = this;
    const [node, directory] = await Promise.all([host.node(), host.directory()]);
    const running = writers.get(node);
    if (running) return running;
    const { agent, ended } = openConfinedAgent(node.agent, host.pathInNode(node, directory), host.docker.log);
    writers.set(node, agent);
    void ended.then(() => writers.delete(node));
    return agent;
  }
}

const notAVolume = (path: string) => new RuntimeError('InvalidArgument', `${path} is not in a volume of this node`);
