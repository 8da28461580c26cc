// Downloads the cluster's objects as a manifest for another cluster.

import type { ExportedManifests } from '../../tools/kubectl/export/manifests.ts';
import { download } from '../common/download.ts';
import type { Features } from '../state/features.ts';

/** Resolves with the export, or undefined if it is empty. `fetch` may read a past revision. */
export async function exportManifests(
  page: Pick<Features, 'commands' | 'connection'>,
  fetch = page.connection.past?.fetch,
): Promise<ExportedManifests | undefined> {
  const [kubectlModule, { loadedImages }] = await Promise.all([
    page.commands.loadKubectl(),
    import('../../cluster/browser/load-image.ts'),
  ]);
  const io = { ...page.commands.kubectlIo(fetch), stdout: () => {}, stderr: () => {} };
  const exported = await kubectlModule.exportManifests(io, await loadedImages());
  if (!exported.text) return undefined;
  download('cluster.yaml', exported.text);
  return exported;
}
