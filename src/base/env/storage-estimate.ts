// The site's use of browser storage. Chromium's own figure for the origin private file system (OPFS) can be wrong by
// gigabytes; see worker/opfs-repair.ts.

/** Only Chromium has `usageDetails`. It leaves out the areas that are empty. */
export type DetailedEstimate = StorageEstimate & { usageDetails?: { fileSystem?: number } };

async function sizeOfFolder(folder: FileSystemDirectoryHandle): Promise<number> {
  const sizes: Promise<number>[] = [];
  for await (const entry of folder.values()) {
    const size = entry.kind === 'file' ? entry.getFile().then((file) => file.size) : sizeOfFolder(entry);
    // It may have been removed meanwhile.
    sizes.push(size.catch(() => 0));
  }
  return (await Promise.all(sizes)).reduce((sum, size) => sum + size, 0);
}

/** `navigator.storage.estimate()` with the real size of the files in OPFS. The free space stays as reported. */
export async function estimateStorage(): Promise<{ usage: number; quota: number }> {
  const { usage = 0, quota = 0, usageDetails }: DetailedEstimate = await navigator.storage.estimate();
  if (!usageDetails) return { usage, quota };
  const overcount = (usageDetails.fileSystem ?? 0) - (await sizeOfFolder(await navigator.storage.getDirectory()));
  return { usage: usage - overcount, quota: quota - overcount };
}
