// The Web Lock that decides which tab runs the cluster, so that two tabs never write to the same disks.

export interface ClusterLock {
  release(): void;
}

export const lockNameOf = (cluster: string): string => `drydock/${cluster}`;

/** Returns the lock if it is free, and otherwise `later`, which resolves when it is acquired. */
export function lockCluster(cluster: string): Promise<{ now: ClusterLock } | { later: Promise<ClusterLock> }> {
  const name = lockNameOf(cluster);
  const hold = (take: (lock: ClusterLock) => void) => new Promise<void>((release) => take({ release }));
  return new Promise((resolve) => {
    void navigator.locks.request(name, { ifAvailable: true }, (lock) => {
      if (lock) return hold((now) => resolve({ now }));
      const later = new Promise<ClusterLock>((take) => {
        void navigator.locks.request(name, () => hold(take));
      });
      resolve({ later });
      return undefined;
    });
  });
}

/** For tabs that show a sandbox without writing to its disks. */
export function shareLock(cluster: string): Promise<ClusterLock> {
  return new Promise((take) => {
    const hold = () => new Promise<void>((release) => take({ release }));
    void navigator.locks.request(lockNameOf(cluster), { mode: 'shared' }, hold);
  });
}
