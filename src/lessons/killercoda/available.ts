// The commands and images that the page's nodes have.

import type { FetchFile } from '../../base/env/download.ts';
import { parseImageReference } from '../../kubernetes/cri/image-reference.ts';
import { BundledRegistry } from '../../nodes/image-store/bundled-registry.ts';
import { chooseImage } from '../../nodes/image-store/catalogue.ts';
import { defaultAliases, hasCommand } from '../../shell/registry.ts';
import { nodePrograms } from './node-programs.ts';
import type { Available } from './requirements.ts';

export async function loadAvailable(fetchAsset: FetchFile = (path, init) => fetch(path, init)): Promise<Available> {
  const registry = new BundledRegistry(fetchAsset);
  const images = await Promise.all([registry.manifests(), registry.pending()]).catch(() => undefined);
  const hasImage = (text: string): boolean => {
    const image = parseImageReference(text);
    if (!images || 'error' in image) return false;
    const repository = `${image.domain}/${image.path}`;
    return Boolean(chooseImage(images.flat(), { ...image, repository }));
  };
  return {
    hasCommand: (name) => hasCommand(name) || nodePrograms.has(name) || defaultAliases.has(name),
    hasImage: images ? hasImage : undefined,
  };
}
