// Removes files of the origin private file system for the page, which cannot empty them first.

import { OpfsFolder } from './opfs-folder.ts';

addEventListener('message', async ({ data }: MessageEvent<{ folder: string; names: string[] }>) => {
  const folder = new OpfsFolder(data.folder);
  await Promise.allSettled(data.names.map((name) => folder.remove(name)));
  postMessage('done');
});
