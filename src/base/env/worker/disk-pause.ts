// Pauses all disks in a folder, such as those of one cluster, so that they can be read as they were at a single moment.
//
// A process uses its disk only while it holds the folder's Web Lock in shared mode. A reader requests that lock in
// exclusive mode, and asks the processes to release it. This also covers processes that start or are terminated
// meanwhile, and those of other tabs.
//
// Invariant: while the reader has the lock, no disk operation is in progress. The disks are then as a power cut of all
// processes would leave them.

import { every, timeoutSignal } from '../clock.ts';
import { type Disk, interceptDisk } from '../disk.ts';
import { ScaledClock } from '../scaled-clock.ts';

/** Real ms between requests to release the lock. A process may take it again before the reader's request is queued. */
const requestInterval = 50;
/** Real ms. A terminated worker keeps its locks for a few seconds. */
const pauseTimeout = 20_000;

/** The name of both the lock and the channel. */
const nameOf = (folder: string) => `disks ${folder}`;

/** One period of holding the lock in shared mode. */
class SharedHold {
  isGranted = false;
  readonly #granted: Promise<void>;
  readonly #operations = new Set<Promise<unknown>>();
  #unlock = () => {};

  constructor(lock: string) {
    this.#granted = new Promise((grant, reject) => {
      const hold = () =>
        new Promise<void>((unlock) => {
          this.#unlock = unlock;
          this.isGranted = true;
          grant();
        });
      navigator.locks.request(lock, { mode: 'shared' }, hold).catch(reject);
    });
  }

  /** Operations start in the order of the calls. */
  run<T>(operation: () => Promise<T>): Promise<T> {
    const result = this.#granted.then(operation);
    const forget = () => this.#operations.delete(result);
    this.#operations.add(result);
    result.then(forget, forget);
    return result;
  }

  /** Releases the lock once the operations in progress have ended. */
  release(): void {
    void Promise.allSettled(this.#operations).then(this.#unlock);
  }
}

/** Makes the disk `FOLDER/PROCESS` obey `withDisksPaused`, from its first use until this thread ends. */
export function pausableDisk(disk: Disk, name: string): Disk {
  const lock = nameOf(name.slice(0, name.lastIndexOf('/') + 1));
  let hold: SharedHold | undefined;
  function firstHold(): SharedHold {
    new BroadcastChannel(lock).onmessage = () => {
      if (!hold?.isGranted) return;
      hold.release();
      hold = new SharedHold(lock);
    };
    return new SharedHold(lock);
  }
  return interceptDisk(disk, (operation) => {
    hold ??= firstHold();
    return hold.run(operation);
  });
}

/** Runs `read` while the disks are paused. `folder` ends with a slash. */
export async function withDisksPaused<T>(folder: string, read: () => Promise<T>): Promise<T> {
  const clock = new ScaledClock();
  const channel = new BroadcastChannel(nameOf(folder));
  const requestRelease = () => channel.postMessage('release');
  const { signal } = timeoutSignal(clock, pauseTimeout);
  const stopRequesting = every(clock, requestInterval, requestRelease);
  let isGranted = false;
  try {
    const reading = navigator.locks.request(nameOf(folder), { signal }, () => {
      isGranted = true;
      stopRequesting();
      return read();
    });
    requestRelease();
    return await reading;
  } catch (error) {
    throw !isGranted && signal.aborted ? new Error('a process of the cluster is not responding') : error;
  } finally {
    channel.close();
    clock.close();
  }
}
