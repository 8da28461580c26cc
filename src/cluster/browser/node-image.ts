// The page's part in loading the node image. The nodes load it themselves (src/nodes/machine/image.ts).

import { fetchFrom } from '../../base/env/download.ts';
import { reportDownload } from '../../base/env/download-status.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { downloadManifest, imageFilePath, type NodeImageManifest } from '../../nodes/machine/image.ts';

/** Undefined while the site has no node image, or the host fails to send it, which is reported. */
export async function findNodeImage(base: string): Promise<NodeImageManifest | undefined> {
  try {
    const manifest = await downloadManifest(fetchFrom(base));
    reportDownload({ hollow: '' });
    return manifest;
  } catch (error) {
    reportDownload({ hollow: messageOf(error) });
    return undefined;
  }
}

/** Downloads the snapshot into the HTTP cache while the nodes still wait for their scripts and certificates. */
export async function prefetchNodeImage(base: string, { files }: NodeImageManifest): Promise<void> {
  try {
    const response = await fetch(new URL(imageFilePath(files.state), base), { priority: 'low' });
    await response.arrayBuffer();
  } catch {
    // The nodes report their own failures.
  }
}
