// The commands and images that the page's nodes have.

import { parseImageReference } from '../../cri/image-reference.ts';
import { BundledRegistry } from '../../cri/v86/images/bundled-registry.ts';
import { chooseImage } from '../../cri/v86/images/catalogue.ts';
import { hasCommand } from '../../shell/registry.ts';
import nodePrograms from './node-programs.txt?raw';
import type { Available } from './requirements.ts';

/** The contents of the bin and sbin directories of a Linux node. */
const onNode = new Set(nodePrograms.split(/\s+/));

export async function loadAvailable(): Promise<Available> {
  const registry = new BundledRegistry((path) => fetch(path));
  const images = await Promise.all([registry.manifests(), registry.pending()]).catch(() => undefined);
  return {
    hasCommand: (name) => hasCommand(name) || onNode.has(name),
    hasImage:
      images &&
      ((text) => {
        const image = parseImageReference(text);
        return (
          !('error' in image) && !!chooseImage(images.flat(), { ...image, repository: `${image.domain}/${image.path}` })
        );
      }),
  };
}
