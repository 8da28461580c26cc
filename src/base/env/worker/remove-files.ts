// Lets the page remove files of the origin private file system as a worker does (see `OpfsFolder.remove`).

/** Best effort. Resolves when the worker has finished, or has failed to load. */
export function removeFilesInWorker(folder: string, names: string[]): Promise<unknown> {
  const worker = new Worker(new URL('./remove-files.worker.ts', import.meta.url), { type: 'module' });
  return new Promise((resolve) => {
    worker.onmessage = resolve;
    worker.onerror = resolve;
    worker.postMessage({ folder, names });
  }).finally(() => worker.terminate());
}
