// Injects a full-disk fault: reads and deletes succeed, and writes fail.

import { type Disk, FullDiskError, interceptDisk } from './disk.ts';

export function withDiskFullFault(disk: Disk, isFull: () => boolean): Disk {
  return interceptDisk(disk, (operation, needsSpace) =>
    needsSpace && isFull() ? Promise.reject(new FullDiskError()) : operation(),
  );
}
