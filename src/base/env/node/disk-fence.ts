// Keeps a killed process and its successor in the same thread from using a disk at the same time.

import { type Disk, interceptDisk } from '../disk.ts';

export class DiskFence {
  readonly #inFlight = new Set<Promise<unknown>>();

  /** Operations wait for those that were in flight when the disk was guarded. After `killed`, new ones never run. */
  guard(disk: Disk, killed: AbortSignal): Disk {
    let earlier: Promise<unknown> | undefined = Promise.allSettled(this.#inFlight).then(() => {
      earlier = undefined;
    });
    const run = <T>(operation: () => Promise<T>): Promise<T> => {
      if (earlier) return earlier.then(() => run(operation));
      if (killed.aborted) return new Promise(() => {});
      const result = operation();
      const settled = () => this.#inFlight.delete(result);
      this.#inFlight.add(result);
      result.then(settled, settled);
      return result;
    };
    return interceptDisk(disk, run);
  }
}
