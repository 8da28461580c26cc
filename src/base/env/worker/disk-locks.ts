// Web Locks that tell whether a thread still uses a disk.

/** Marks the disk as in use until this thread ends, which may be a while after it is terminated. */
export function lockDisk(name: string): void {
  void navigator.locks.request(`disk ${name}`, () => new Promise(() => {}));
}

async function heldDiskLocks(prefix = ''): Promise<string[]> {
  const { held = [] } = await navigator.locks.query();
  return held.flatMap(({ name }) => (name?.startsWith(`disk ${prefix}`) ? [name] : []));
}

export const isAnyDiskLocked = async (): Promise<boolean> => (await heldDiskLocks()).length > 0;

/** Resolves when every thread that held one of these disks has ended. */
export async function waitForDiskLocks(prefix: string): Promise<void> {
  const names = await heldDiskLocks(prefix);
  await Promise.all(names.map((name) => navigator.locks.request(name, () => {})));
}
