// Docker's volumes. Each is one of the cluster's disks, so it belongs to the sandbox and any node's daemon finds it.
// Their list is on a disk too: Docker volume list format 1 in docs/contributing/storage-formats.md.
// Invariant: a volume is mounted only while it is in use, because mounting it fences any other node.

import type { BlockDevice } from '../../base/env/block-store.ts';
import type { Env } from '../../base/env/env.ts';
import { randomHex } from '../../base/env/random.ts';
import { Serial } from '../../base/lib/async/serial.ts';
import { concat, wordBytes } from '../../base/lib/encoding/bytes.ts';
import { attempt } from '../../base/lib/errors.ts';
import type { NodeOs } from '../../kubernetes/cri/node-os.ts';
import { encodeJson } from '../image-store/image-archive.ts';
import { type VolumeRecord, volumeDirectory } from './api.ts';

type StoredVolume = VolumeRecord & { id: string };

export const listDisk = 'docker-volumes';
/** The list's disk starts with the length of its JSON, as a little-endian integer. */
const headerSize = 4;
const maxListBytes = 2 ** 20;
const volumeCapacityBytes = 4 * 2 ** 30;
const volumeNamePattern = /^[a-zA-Z0-9][\w.-]{1,254}$/;
const isValidName = (name: unknown) => typeof name === 'string' && volumeNamePattern.test(name);
export const diskOf = ({ id }: StoredVolume) => `docker-volume-${id}`;

function parseList(bytes: Uint8Array): StoredVolume[] {
  const { format, volumes } = attempt(() => JSON.parse(new TextDecoder().decode(bytes))) ?? {};
  if (format === 1 && Array.isArray(volumes) && volumes.every((each) => isValidName(each?.name))) return volumes;
  throw new Error('the list of volumes is damaged, or a newer version of Drydock wrote it');
}

export async function readVolumeList(device: BlockDevice): Promise<StoredVolume[]> {
  const header = await device.read(0, headerSize);
  const size = Math.min(new DataView(header.buffer).getUint32(0, true), maxListBytes);
  return size > 0 ? parseList(await device.read(headerSize, size)) : [];
}

export async function writeVolumeList(device: BlockDevice, volumes: StoredVolume[]): Promise<void> {
  const list = encodeJson({ format: 1, volumes });
  if (list.length > maxListBytes) throw new Error('there are too many volumes or labels: remove some');
  await device.write(0, concat([wordBytes([list.length]), list]));
  await device.flush();
}

export class DockerdVolumes {
  private readonly env: Pick<Env, 'blocks' | 'clock' | 'random'>;
  private readonly os: Pick<NodeOs, 'stageDisk' | 'unstageDisk'>;
  private readonly changes = new Serial();
  /** The number of users of each mounted disk. */
  private readonly users = new Map<string, number>();

  constructor(env: DockerdVolumes['env'], os: DockerdVolumes['os']) {
    this.env = env;
    this.os = os;
  }

  list(): Promise<VolumeRecord[]> {
    return this.withList(async (volumes) => volumes);
  }

  /** Returns an existing volume unchanged. An empty name creates an anonymous one. */
  create(name: string, labels: Record<string, string> = {}): Promise<StoredVolume> {
    return this.withList(async (volumes, save) => {
      const existing = volumes.find((volume) => volume.name === name);
      if (existing) return existing;
      if (name && !isValidName(name)) {
        throw new Error(
          `create ${name}: "${name}" includes invalid characters for a local volume name, only "[a-zA-Z0-9][a-zA-Z0-9_.-]" are allowed. If you intended to pass a host directory, use absolute path`,
        );
      }
      const id = randomHex(this.env.random, 64);
      const volume = { id, name: name || id, labels, anonymous: !name, createdAt: this.env.clock.now() };
      await save([...volumes, volume]);
      return volume;
    });
  }

  remove(name: string): Promise<void> {
    return this.withList(async (volumes, save) => {
      const volume = volumes.find((each) => each.name === name);
      if (!volume) throw new Error(`get ${name}: no such volume`);
      // The data is deleted first, which makes room for the list if storage is full.
      await this.env.blocks.delete(diskOf(volume));
      await save(volumes.filter((each) => each !== volume));
    });
  }

  /** Mounts the volume at its `volumeDirectory`, until the returned function is called. */
  async mount(name: string): Promise<() => Promise<void>> {
    const disk = diskOf(await this.create(name));
    const userCount = () => this.users.get(disk) ?? 0;
    await this.changes.run(async () => {
      await this.os.stageDisk({ name: disk, bytes: volumeCapacityBytes, block: false, path: volumeDirectory(name) });
      this.users.set(disk, userCount() + 1);
    });

    const release = async () => {
      this.users.set(disk, userCount() - 1);
      if (userCount() === 0) await this.os.unstageDisk(disk);
    };
    return () => this.changes.run(release);
  }

  /** The list is read each time, because another node may have changed it. */
  private withList<T>(work: (volumes: StoredVolume[], save: (next: StoredVolume[]) => Promise<void>) => Promise<T>) {
    return this.changes.run(async () => {
      const device = await this.env.blocks.open(listDisk);
      try {
        return await work(await readVolumeList(device), (volumes) => writeVolumeList(device, volumes));
      } finally {
        await device.close().catch(() => {}); // `save` has already flushed any change, or thrown
      }
    });
  }
}
