// The directory from which crun starts a container: its root file system, which is an overlay on the image's layers, and its specification. As steps for the agent.

import type { Json } from '../../env/env.ts';
import type { StoredImage } from './images.ts';

export function makeBundle(bundle: string, { layers }: Pick<StoredImage, 'layers'>, spec: Json): string[] {
  const overlay = `lowerdir=${layers.join(':')},upperdir=${bundle}/upper,workdir=${bundle}/work`;
  return [
    ...['rootfs', 'upper', 'work'].flatMap((name) => ['mkdir', `${bundle}/${name}`, '755']),
    ...['mount', 'overlay', `${bundle}/rootfs`, 'overlay', overlay],
    ...['file', `${bundle}/config.json`, '600', JSON.stringify(spec)],
  ];
}

/** With what crun keeps about the container of this id. */
export const removeBundle = (bundle: string, id: string): string[] => [
  ...['umount', `${bundle}/rootfs`],
  ...['remove', bundle, 'remove', `/run/crun/${id}`],
];
