// The page's part in loading the node image. The nodes load it themselves (src/machine/image.ts).

import { fileOf, type NodeImageManifest } from '../../machine/image.ts';

/** Undefined while the site has no node image. */
export async function findNodeImage(base: string): Promise<NodeImageManifest | undefined> {
  try {
    const response = await fetch(new URL('node/manifest.json', base), { cache: 'no-cache' });
    return response.ok ? await response.json() : undefined;
  } catch {
    // Unreachable, or a dev server that serves the page for unknown paths.
    return undefined;
  }
}

/** Downloads the snapshot into the HTTP cache while the nodes still wait for their scripts and certificates. */
export async function prefetchNodeImage(base: string, { files }: NodeImageManifest): Promise<void> {
  try {
    const response = await fetch(new URL(fileOf(files.state), base), { priority: 'low' });
    await response.arrayBuffer();
  } catch {
    // The nodes report their own failures.
  }
}
