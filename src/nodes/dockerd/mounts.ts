// The volumes, bind mounts and tmpfs mounts of one container. The terminal serves its own files over 9P
// (machine/file-server/tree-volume.ts), so a bind mount is a socket that is relayed to it.

import { cleanPath } from '../../base/files/path.ts';
import { onAbort } from '../../base/lib/async/on-abort.ts';
import { Serial } from '../../base/lib/async/serial.ts';
import type { Duplex } from '../../base/lib/socket.ts';
import type { Mount, Process } from '../../kubernetes/cri/runtime.ts';
import type { Agent, ExecRequest } from '../machine/agent.ts';
import type { Invalidation } from '../machine/file-server/stale-names.ts';
import type { Container } from '../v86/containers/container.ts';
import { asDuplex, asProcess } from '../v86/containers/process.ts';
import { acceptStreams } from '../v86/network/connections.ts';
import type { V86Os } from '../v86/os.ts';
import { sharedMountOptions } from '../v86/storage/disks.ts';
import { type CopyOptions, type MountOptions, volumeDirectory } from './api.ts';
import { copyCommand, fillCommand } from './container-files.ts';
import type { DockerdVolumes } from './volumes.ts';

export interface MountNode {
  agent: Agent;
  /** Keeps running while the main agent is blocked on a mount. */
  diskAgent: Agent;
  os: V86Os;
  volumes: DockerdVolumes;
}

const mountFlag = /^(no)?(exec|suid|dev|atime)$/;

/** The file system takes `data`, and the container's mount of it takes `flags`. */
function tmpfsOptions({ tmpfs = '' }: MountOptions): { data: string; flags: string[] } {
  const options = tmpfs.split(',');
  const isInEffect = (flag: string) => options.lastIndexOf(flag) > options.lastIndexOf(flag.slice('no'.length));
  return {
    data: options.filter((option) => !mountFlag.test(option)).join(),
    flags: ['noexec', 'nosuid', 'nodev', 'noatime'].filter(isInEffect),
  };
}

type Release = () => Promise<void>;

/** Unmounting fails if the machine has stopped, or another node has taken a volume over. */
async function releaseAll(releases: Release[]): Promise<void> {
  await Promise.allSettled(releases.map((release) => release()));
}

export class ContainerMounts {
  private readonly node: MountNode;
  private readonly mounts: MountOptions[];
  private readonly directory: string;
  private readonly changes = new Serial();
  /** The terminal's connections, by the index of their mount, or by the key of a copy. */
  private readonly links = new Map<string, { mounted: Promise<void>; closed: AbortController }>();
  private readonly invalidations = new Serial();
  /** Paths whose attributes are waiting to be reloaded. */
  private readonly outdated = new Set<string>();
  private readonly runReleases: Release[] = [];
  /** Whether the container's files have been copied into its volumes, which is done only once. */
  private isFilled = false;

  /** `directory` is the container's directory on the node, which holds the mount points. */
  constructor(node: MountNode, mounts: MountOptions[] | undefined, directory: string) {
    this.node = node;
    this.mounts = mounts ?? [];
    this.directory = directory;
  }

  /** Creates missing volumes, names the anonymous ones in the options, and returns the mounts for the runtime. */
  async create(): Promise<Mount[]> {
    const targets = this.mounts.map(({ target }) => cleanPath(target));
    for (const [index, target] of targets.entries()) {
      if (!target.startsWith('/')) throw new Error(`invalid mount path: '${target}' mount path must be absolute`);
      if (target === '/') throw new Error("invalid specification: destination can't be '/'");
      if (targets.indexOf(target) < index) throw new Error(`Duplicate mount point: ${target}`);
    }
    for (const mount of this.mounts) {
      if (mount.onNode) await this.node.os.hostPath(mount.source ?? '', '');
      if (mount.type !== 'volume') continue;
      mount.anonymous ||= !mount.source;
      mount.source = (await this.node.volumes.create(mount.source ?? '')).name;
    }
    return this.runtimeMounts(() => true);
  }

  /** Call before the container starts, and `endRun` afterwards, even if this fails. */
  async beginRun(container: Container): Promise<void> {
    await this.open(container, this.runReleases);
    for (const [index, mount] of this.mounts.entries()) {
      if (mount.cached) this.runReleases.push(() => this.disconnect(String(index)));
      if (mount.type !== 'tmpfs') continue;
      const { data } = tmpfsOptions(mount);
      const path = `${this.directory}/${index}`;
      await this.node.agent.batch(['mkdir', path, '755', 'mount', 'tmpfs', path, 'tmpfs', data]).catch(() => {
        throw new Error(`invalid tmpfs options for ${mount.target}: ${data}`);
      });
      this.runReleases.push(() => this.node.agent.batch(['umount', path]));
    }
  }

  endRun(): Promise<void> {
    const releases = this.runReleases.splice(0);
    return this.changes.run(() => releaseAll(releases));
  }

  /** Mounts the 9P server at the other end of `server`, unless that mount is connected already. */
  connect(key: string, server: Duplex): void {
    if (this.links.has(key)) {
      void server.writable.close();
      return;
    }
    const path = `${this.directory}/${key}`;
    const socket = `${path}.s`;
    const options = [...sharedMountOptions];
    if (this.mounts[Number(key)]?.cached) options.push('cache=loose', 'sync');

    const closed = new AbortController();
    const mounted = this.changes.run(async () => {
      await this.node.agent.batch(['remove', socket, 'mkdir', path, '755']);
      await acceptStreams(this.node.diskAgent, ['path', socket], closed.signal, (stream) => {
        stream.batchCredit = true;
        onAbort(closed.signal, () => stream.close());
        const { readable, writable } = asDuplex(stream);
        const pipes = [readable.pipeTo(server.writable, closed), server.readable.pipeTo(writable, closed)];
        for (const pipe of pipes) pipe.catch(() => {}).then(() => closed.abort());
      });
      await this.run({ command: ['/bin/mount', '-t', '9p', '-o', options.join(), socket, path] });
    });

    this.links.set(key, { mounted, closed });
    mounted.catch(() => closed.abort());
    onAbort(closed.signal, () => {
      this.links.delete(key);
      void this.changes.run(() => releaseAll([() => this.node.agent.batch(['umount', path])]));
    });
  }

  /** Corrects the kernel's cache of the mount `key`. A step fails if the file or the mount has gone meanwhile. */
  invalidate(key: string, invalidations: Invalidation[]): void {
    if (!this.links.has(key)) return;
    const root = `${this.directory}/${key}`;
    const run = (step: string[]) => this.node.agent.batch(step).catch(() => {});
    for (const invalidation of invalidations) {
      const path = `${root}/${invalidation.path}`;
      if (invalidation.moveTo) {
        // The target is on this mount, so rename(2) refuses a path that a symbolic link leads out of it.
        void this.invalidations.run(() => run(['rename', path, `${root}/${invalidation.moveTo}`]));
      } else if (!this.outdated.has(path)) {
        this.outdated.add(path);
        void this.invalidations.run(() => {
          this.outdated.delete(path);
          return run(['exists', path, '']);
        });
      }
    }
  }

  /** Resolves when the container sees every change that has been reported. */
  settled(): Promise<void> {
    return this.invalidations.ended();
  }

  async copy(container: Container, options: CopyOptions): Promise<Process> {
    const releases = [() => this.disconnect(options.terminal ?? '')];
    try {
      await this.open(container, releases);
    } catch (error) {
      await releaseAll(releases);
      throw error;
    }

    const mounts = this.runtimeMounts(({ type }) => type !== 'tmpfs');
    const terminal = options.terminal && `${this.directory}/${options.terminal}`;
    const process = asProcess(this.node.agent.exec(copyCommand(container, mounts, terminal, options)));
    return { ...process, exited: process.exited.finally(() => releaseAll(releases)) };
  }

  /** Unmounts everything, so that `directory` can be removed. */
  remove(): Promise<void> {
    for (const { closed } of this.links.values()) closed.abort();
    return this.endRun();
  }

  private async disconnect(key: string): Promise<void> {
    this.links.get(key)?.closed.abort();
  }

  /** Makes the sources available on the node, and adds the functions that release them to `releases`. */
  private async open(container: Container, releases: Release[]): Promise<void> {
    await Promise.all([...this.links.values()].map(({ mounted }) => mounted));
    for (const { source = '' } of this.mounts.filter(({ type }) => type === 'volume')) {
      releases.push(await this.node.volumes.mount(source));
      await this.node.agent.batch(['mkdir', `${volumeDirectory(source)}/_data`, '755']);
    }
    const needsFilling = ({ type, noCopy }: MountOptions) => type === 'volume' && !noCopy && !this.isFilled;
    const unfilled = this.runtimeMounts(needsFilling);
    if (unfilled.length > 0) await this.run(fillCommand(container, unfilled));
    this.isFilled = true;
  }

  private runtimeMounts(isWanted: (mount: MountOptions) => boolean): Mount[] {
    const mounts: Mount[] = [];
    for (const [index, mount] of this.mounts.entries()) {
      if (!isWanted(mount)) continue;
      mounts.push({
        containerPath: cleanPath(mount.target),
        hostPath: this.hostPathOf(mount, index),
        readonly: mount.readOnly ?? false,
        flags: tmpfsOptions(mount).flags,
      });
    }
    return mounts;
  }

  private hostPathOf({ type, source = '', onNode }: MountOptions, index: number): string {
    if (type === 'volume') return `${volumeDirectory(source)}/_data`;
    if (type === 'tmpfs') return `${this.directory}/${index}`;
    return onNode ? source : `${this.directory}/${index}/source`;
  }

  private async run(request: ExecRequest): Promise<void> {
    const { exitCode, stderr } = await this.node.agent.run(request);
    if (exitCode !== 0) throw new Error(new TextDecoder().decode(stderr).trim());
  }
}
