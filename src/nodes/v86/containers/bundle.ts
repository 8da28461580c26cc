// Agent steps that create and remove a container's OCI bundle: an overlay root file system and the runtime spec.

import { cleanPath } from '../../../base/files/path.ts';
import type { ImageConfig } from '../../image-store/bundled-registry.ts';
import type { StoredImage } from '../../image-store/image-store.ts';
import { mountOverlay } from './overlay.ts';
import type { ContainerSpec } from './spec.ts';

/** The absolute paths of an image's VOLUME instructions. */
export const imageVolumes = ({ Volumes }: ImageConfig): string[] =>
  Object.keys(Volumes ?? {})
    .map((path) => cleanPath(`/${path}`))
    .filter((path) => path !== '/');

export function makeBundle(
  bundle: string,
  image: Pick<StoredImage, 'layers' | 'config'>,
  spec: ContainerSpec,
): string[] {
  // VOLUME directories form the lowest layer, so the image's own files, owners and links take precedence.
  const volumes = imageVolumes(image.config).sort();
  const layers = volumes.length > 0 ? [...image.layers, `${bundle}/volumes`] : image.layers;
  return [
    ...['rootfs', 'upper', 'work'].flatMap((name) => ['mkdir', `${bundle}/${name}`, '755']),
    ...volumes.flatMap((path) => ['mkdir', `${bundle}/volumes${path}`, '777']),
    ...mountOverlay(`${bundle}/rootfs`, layers, bundle),
    ...['file', `${bundle}/config.json`, '600', JSON.stringify(spec)],
  ];
}

/** Also removes crun's state for the container. */
export const removeBundle = (bundle: string, id: string): string[] => [
  ...['umount', `${bundle}/rootfs`],
  ...['remove', bundle, 'remove', `/run/crun/${id}`],
];
