// Attaches the cluster's disks to a machine as block devices.

import type { BlockDevice } from '../../../base/env/block-store.ts';
import type { Agent } from '../agent.ts';
import { serveNbd } from './nbd.ts';

export interface AttachedDisk {
  /** "/dev/nbd0" */
  readonly path: string;
  /** Notifies the guest of the new size. */
  resize(bytes: number): void;
  /** Detaches the disk. Unmount it first, or unflushed writes are lost. */
  unplug(): Promise<void>;
}

/**
 * @param agent the guest's disk agent (Machine.disks)
 * @param device closed when the disk is detached or cannot be attached
 */
export async function attachDisk(
  agent: Agent,
  device: BlockDevice,
  bytes: number,
  onError: (error: unknown) => void = () => {},
): Promise<AttachedDisk> {
  const background = true;
  const stream = agent.open(['disk', 'size', String(bytes)], background);
  const served = serveNbd(stream.stdout, { device, reply: (data) => stream.write(data), onError })
    .catch(onError)
    .finally(() => stream.close());
  const unplug = async () => {
    stream.close();
    await stream.result.catch(() => {});
    await served;
    // The guest has already flushed. Closing can fail if another node has taken over the disk.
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
