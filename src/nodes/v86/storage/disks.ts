// Attaches the cluster's disks to a node, formats new ones and mounts each once for all its pods. Shared volumes are
// mounted from the file server instead. Upstream: a CSI node plugin, and SafeFormatAndMount in k8s.io/mount-utils.
// Invariants: a disk is attached at most once, and detached only after it is unmounted.

import type { BlockDevice } from '../../../base/env/block-store.ts';
import type { Env } from '../../../base/env/env.ts';
import { loadModule } from '../../../base/env/load-module.ts';
import type { DiskRequest, StagedDisk } from '../../../kubernetes/cri/node-os.ts';
import { RuntimeError } from '../../../kubernetes/cri/runtime.ts';
import { attachDisk } from '../../machine/block/disks.ts';
import type { Machine } from '../../machine/machine.ts';

interface Staged {
  staged: StagedDisk;
  bytes: number;
  grow(bytes: number): Promise<void>;
  detach(): Promise<void>;
}

const root = '/var/lib/kubelet/plugins/kubernetes.io/csi/disk.csi.drydock.dev';
const sharedRoot = '/var/lib/kubelet/plugins/kubernetes.io/csi/file.csi.drydock.dev';
/** Only mapped pages are cached, so other nodes' changes show at once. A blocked lock is retried every second. */
export const sharedMountOptions = [
  'trans=unix',
  'version=9p2000.L',
  'msize=131072',
  'access=user',
  'cache=mmap',
  'locktimeout=1',
];
/** The ext4 superblock: its offset on the disk, and the offsets of its little-endian fields. */
const superblockAt = 1024;
const superblockField = { blockCount: 4, logBlockSize: 24, magic: 56 };
const superblockSizeFieldsBytes = 32;
const littleEndian = true;
const magicBytes = [0x53, 0xef];
/** A bit of the state field, which follows the magic number. */
const foundErrors = 2;
const minBlockBytes = 1024;
const mebibyte = 2 ** 20;
/**
 * Metadata checksums take over a third of the time to write many small files, because the emulated CPU computes them
 * bytewise, and the backing store does not corrupt data. Group descriptor checksums stay: they are cheap, and let mkfs
 * skip initializing each group of a large disk.
 */
const features = '^metadata_csum,uninit_bg';
/** Below this a file system is given small blocks, or it would have no room for its journal. */
const smallDisk = 64 * mebibyte;
const nbdMajor = 43;
const minorsPerDisk = 32;

/**
 * `discard` returns freed space to the browser. Writeback takes about two seconds instead of the kernel's default 30,
 * because users close tabs and take snapshots sooner than that.
 */
const defaultMountOptions = ['discard', 'commit=1', 'nodelalloc'];
const writebackSteps = ['expire', 'writeback'].flatMap((which) => [
  'file',
  `/proc/sys/vm/dirty_${which}_centisecs`,
  '644',
  '100',
]);

export class NodeDisks {
  readonly #machine: Machine;
  readonly #env: Env;
  readonly #disks = new Map<string, Promise<Staged>>();

  constructor(machine: Machine, env: Env) {
    this.#machine = machine;
    this.#env = env;
  }

  async stage(request: DiskRequest): Promise<StagedDisk> {
    const { name } = request;
    let staging = this.#disks.get(name);
    if (!staging) {
      staging = request.shared ? this.#stageShared(request) : this.#stage(request);
      this.#disks.set(name, staging);
      staging.catch(() => this.#disks.delete(name));
    }
    return (await staging).staged;
  }

  async unstage(name: string): Promise<void> {
    const staging = this.#disks.get(name);
    if (!staging) return;
    const { detach, staged } = await staging;
    if (!staged.device) await this.#run('umount', staged.path);
    this.#disks.delete(name);
    await detach();
  }

  /** Expands the device and its file system online. */
  async grow(name: string, bytes: number): Promise<void> {
    const disk = await this.#disks.get(name);
    if (!disk || disk.bytes >= bytes) return;
    await disk.grow(bytes);
    disk.bytes = bytes;
  }

  async #stageShared({ name, bytes, mountOptions = [] }: DiskRequest): Promise<Staged> {
    const { linkFileServer } = await loadModule(() => import('./file-server-link.ts'));
    const link = await linkFileServer(this.#env, this.#machine, name, bytes);
    const path = `${sharedRoot}/${encodeURIComponent(name)}/globalmount`;
    try {
      await this.#machine.agent.batch(['mkdir', path, '755']);
      await this.#run('mount', '-t', '9p', '-o', [...sharedMountOptions, ...mountOptions].join(','), link.socket, path);
      return { bytes, staged: { path }, grow: link.resize, detach: link.close };
    } catch (error) {
      await link.close().catch(() => {});
      throw error;
    }
  }

  async #stage({
    name,
    bytes,
    block,
    mountOptions = [],
    path = `${root}/${name}/globalmount`,
  }: DiskRequest): Promise<Staged> {
    const device = await this.#env.blocks.open(name);
    const disk = await attachDisk(this.#machine.disks, device, bytes);
    const grow = async (size: number) => {
      disk.resize(size);
      if (!block) await this.#run('resize2fs', disk.path);
    };
    const attached = { bytes, grow, detach: disk.unplug };
    try {
      if (block) {
        const minor = Number(/\d+$/.exec(disk.path)?.[0] ?? 0) * minorsPerDisk;
        return { ...attached, staged: { path: disk.path, device: { major: nbdMajor, minor } } };
      }
      const isNew = await this.#prepare(device, disk.path, bytes);
      await this.#machine.agent.batch(['mkdir', path, '755', ...writebackSteps]);
      await this.#run(
        'mount',
        '-t',
        'ext4',
        '-o',
        [...defaultMountOptions, ...mountOptions].join(','),
        disk.path,
        path,
      );
      // Databases require an empty directory. e2fsck recreates lost+found when needed.
      if (isNew) await this.#machine.agent.batch(['remove', `${path}/lost+found`]);
      return { ...attached, staged: { path } };
    } catch (error) {
      await disk.unplug().catch(() => {});
      throw error;
    }
  }

  /**
   * Formats a new disk and returns true. Otherwise runs fsck if errors are flagged, and expands the file system if the
   * disk has grown. The kernel replays the journal.
   */
  async #prepare(device: BlockDevice, path: string, bytes: number): Promise<boolean> {
    const head = await device.read(superblockAt + superblockField.magic, 4);
    const isFormatted = magicBytes.every((byte, i) => head[i] === byte);
    if (!isFormatted) {
      const blocks = bytes < smallDisk ? [] : ['-b', '4096'];
      // A new disk is already zeroed.
      await this.#run(
        'mke2fs',
        '-q',
        '-t',
        'ext4',
        '-F',
        '-m',
        '0',
        ...blocks,
        '-O',
        features,
        '-E',
        'nodiscard,assume_storage_prezeroed=1',
        path,
      );
      return true;
    }
    const state = head[magicBytes.length] ?? 0;
    if (state & foundErrors) await this.#run('e2fsck', '-p', path);
    const superblock = new DataView((await device.read(superblockAt, superblockSizeFieldsBytes)).buffer);
    const blockBytes = minBlockBytes << superblock.getUint32(superblockField.logBlockSize, littleEndian);
    const fileSystemBytes = superblock.getUint32(superblockField.blockCount, littleEndian) * blockBytes;
    if (bytes - fileSystemBytes >= mebibyte) {
      await this.#run('e2fsck', '-f', '-p', path);
      await this.#run('resize2fs', path);
    }
    return false;
  }

  async #run(...command: string[]): Promise<void> {
    const { exitCode, stdout, stderr } = await this.#machine.agent.run({
      command,
      env: ['PATH=/usr/sbin:/usr/bin:/sbin:/bin'],
    });
    // e2fsck exits with 1 after correcting errors.
    if (exitCode === 0 || (command[0] === 'e2fsck' && exitCode === 1)) return;
    const output = new TextDecoder().decode(stderr) || new TextDecoder().decode(stdout);
    throw new RuntimeError('Internal', `${command.join(' ')}: ${output.trim() || `exit status ${exitCode}`}`);
  }
}
