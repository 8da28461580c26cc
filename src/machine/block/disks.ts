// Disks of the cluster plugged into a machine: each appears there as a block device.

import type { BlockDevice } from '../../env/block-store.ts';
import type { Agent } from '../agent.ts';
import { serveNbd } from './nbd.ts';

export interface PluggedDisk {
  /** "/dev/nbd0" */
  readonly path: string;
  /** The disk has grown. */
  resize(bytes: number): void;
  /** Takes it out of the machine. Unmount it first: what the guest has not written yet is lost. */
  unplug(): Promise<void>;
}

/**
 * @param agent the guest's process for disks (Machine.disks)
 * @param device closed when the disk is unplugged, or cannot be plugged in
 */
export async function plugDisk(
  agent: Agent,
  device: BlockDevice,
  bytes: number,
  onError: (error: unknown) => void = () => {},
): Promise<PluggedDisk> {
  const stream = agent.open(['disk', 'size', String(bytes)], true);
  const served = serveNbd(stream.stdout, { device, reply: (answer) => stream.write(answer), onError })
    .catch(onError)
    .finally(() => stream.close());
  const unplug = async () => {
    stream.close();
    await stream.result.catch(() => {});
    await served;
    // all that matters was flushed by the guest; what somebody else has taken over meanwhile is not ours to save
    await device.close().catch(onError);
  };
  try {
    const path = (await stream.started).get('device');
    if (path === undefined) throw new Error('the machine has no room for another disk');
    return { path, resize: (size) => stream.control('size', String(size)), unplug };
  } catch (error) {
    await unplug();
    throw error;
  }
}
