// The unpacked layers of a v86 node's images, each in a directory named by its diff ID. The host unpacks layers into
// in-memory files shared over 9p; the guest unpacks only those that 9p cannot represent.

import { streamOf } from '../../base/lib/encoding/bytes.ts';
import type { Agent } from '../machine/agent.ts';
import type { SharedFiles } from '../machine/shared-files.ts';
import type { Descriptor, ImageDocument, ImageSource, OnBytes } from './bundled-registry.ts';
import { maxImageSize, unpackBytes, withEndBlocks } from './decompress.ts';

/** Layers in the guest's own memory: those of the snapshot, and those it unpacked itself. */
const guestRoot = '/var/lib/images';

/** Resolves with the layer's directory on the node. */
export type Unpack = (diffId: string, layer: Descriptor, onBytes: OnBytes) => Promise<string>;

/** The hexadecimal part of a layer's diff ID, which names its directory. */
export function diffIdOf({ rootfs }: ImageDocument, index: number, layer: Descriptor): string {
  const digest = rootfs.diff_ids[index] ?? layer.digest;
  return digest.slice('sha256:'.length);
}

export class LayerStore {
  private readonly agent: Agent;
  private readonly files: Pick<SharedFiles, 'unpack'>;
  /** Directory on the node by diff id, from the moment it is being unpacked. */
  private readonly unpacked = new Map<string, Promise<string>>();
  /** Bytes of the layers that were unpacked here, by directory; those of the snapshot are not counted. */
  private readonly sizes = new Map<string, number>();

  constructor(agent: Agent, files: Pick<SharedFiles, 'unpack'>) {
    this.agent = agent;
    this.files = files;
  }

  /** Adds each unpacked layer to `lease`. */
  unpacker(source: ImageSource, lease: string[]): Unpack {
    return async (diffId, layer, onBytes) => {
      // The diff ID becomes the name of a directory.
      if (!/^\w+$/.test(diffId)) throw new Error(`invalid diffID "${diffId}"`);
      const maxBytes = lease.reduce((left, each) => left - (this.sizes.get(each) ?? 0), maxImageSize);
      const directory = await this.unpack(diffId, () => source.blob(layer.digest, onBytes), maxBytes);
      if (!lease.includes(directory)) lease.push(directory);
      return directory;
    };
  }

  /** Records a layer that the node's snapshot already has, and returns its directory. */
  addPreloaded(diffId: string): string {
    const directory = `${guestRoot}/${diffId}`;
    this.unpacked.set(diffId, Promise.resolve(directory));
    return directory;
  }

  async removeUnused(layers: readonly string[], used: ReadonlySet<string>): Promise<void> {
    for (const directory of layers) {
      if (used.has(directory)) continue;
      this.unpacked.delete(directory.slice(directory.lastIndexOf('/') + 1));
      this.sizes.delete(directory);
      await this.agent.batch(['remove', directory]);
    }
  }

  usedBytes(): number {
    return [...this.sizes.values()].reduce((sum, size) => sum + size, 0);
  }

  private unpack(diffId: string, fetch: () => Promise<Uint8Array<ArrayBuffer>>, maxBytes: number): Promise<string> {
    let directory = this.unpacked.get(diffId);
    if (!directory) {
      directory = fetch().then((bytes) => this.unpackLayer(diffId, bytes, maxBytes));
      this.unpacked.set(diffId, directory);
      directory.catch(() => this.unpacked.delete(diffId)); // a later pull tries again
    }
    return directory;
  }

  private async unpackLayer(diffId: string, bytes: Uint8Array<ArrayBuffer>, maxBytes: number): Promise<string> {
    const archive = withEndBlocks(await unpackBytes(bytes, maxBytes));
    const { length } = archive;
    const directory = (await this.files.unpack(diffId, archive)) ?? (await this.unpackInGuest(diffId, bytes));
    this.sizes.set(directory, length);
    return directory;
  }

  private async unpackInGuest(diffId: string, layer: Uint8Array<ArrayBuffer>): Promise<string> {
    const directory = `${guestRoot}/${diffId}`;
    const partial = `${directory}.partial`;
    await this.agent.batch(['remove', partial]);
    await this.agent.untar(partial, streamOf(withEndBlocks(await unpackBytes(layer))));
    await this.agent.batch(['rename', partial, directory]);
    return directory;
  }
}
