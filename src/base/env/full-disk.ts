// Full disks: injects the fault, and lets a process outlast one.

import { type Clock, sleep } from './clock.ts';
import { type Disk, FullDiskError, interceptDisk } from './disk.ts';

const retryMs = 500;

/** Reads and deletes succeed, and writes fail. */
export function withDiskFullFault(disk: Disk, isFull: () => boolean): Disk {
  return interceptDisk(disk, (operation, needsSpace) =>
    needsSpace && isFull() ? Promise.reject(new FullDiskError()) : operation(),
  );
}

/**
 * A disk whose writes wait for space instead of failing, until the signal aborts. Log appends keep their order only if
 * one is made at a time. `onChange` gets the error when a write begins to wait, and undefined when none does any more.
 */
export function waitingForSpace(
  disk: Disk,
  clock: Clock,
  signal: AbortSignal,
  onChange: (error: FullDiskError | undefined) => void,
): Disk {
  let waiting = 0;
  async function retry<T>(operation: () => Promise<T>, error: unknown): Promise<T> {
    if (!(error instanceof FullDiskError)) throw error;
    if (waiting++ === 0) onChange(error);
    try {
      for (;;) {
        await sleep(clock, retryMs, signal);
        try {
          return await operation();
        } catch (again) {
          if (!(again instanceof FullDiskError)) throw again;
        }
      }
    } finally {
      if (--waiting === 0 && !signal.aborted) onChange(undefined);
    }
  }
  return interceptDisk(disk, (operation, needsSpace) =>
    needsSpace ? operation().catch((error) => retry(operation, error)) : operation(),
  );
}
