// Image volumes: a read-only overlay of an image's layers in the bundle of the container that mounts it.
// Invariant: symbolic links cannot cause anything outside the image to be mounted.

import { type Mount, RuntimeError } from '../../../kubernetes/cri/runtime.ts';
import type { ImageStore } from '../../image-store/image-store.ts';
import type { Agent } from '../../machine/agent.ts';
import { mountOverlay } from '../containers/overlay.ts';

const mountPointOf = (bundle: string, index: number) => `${bundle}/volume-${index}`;

/**
 * Resolves with the mounts' node paths and the mounted images' references. Call `unmountImages` even after a failure.
 */
export async function mountImages(agent: Agent, images: ImageStore, bundle: string, wanted: readonly Mount[]) {
  const mounts: Mount[] = [];
  const references: string[] = [];
  for (const [index, { image: source, ...mount }] of wanted.entries()) {
    if (!source) {
      mounts.push(mount);
      continue;
    }
    const image = await images.get(source.reference);
    if (!image) throw new RuntimeError('NotFound', `failed to resolve image "${source.reference}": not found`);
    const mountPoint = mountPointOf(bundle, index);
    // An overlay without an upper directory needs at least two lower ones.
    const empty = `${bundle}/empty`;
    await agent.batch([
      ...['mkdir', mountPoint, '755'],
      ...['mkdir', empty, '755'],
      ...mountOverlay(mountPoint, [...image.layers, empty]),
    ]);
    mounts.push({ ...mount, hostPath: source.subPath ? await resolveSubPath(agent, mountPoint, source) : mountPoint });
    references.push(image.reference);
  }
  return { mounts, references };
}

/** Agent steps that undo `mountImages`. */
export const unmountImages = (bundle: string, mounts: readonly Mount[]): string[] =>
  mounts.flatMap(({ image }, index) => (image ? ['umount', mountPointOf(bundle, index)] : []));

async function resolveSubPath(agent: Agent, mountPoint: string, { reference, subPath }: NonNullable<Mount['image']>) {
  const command = ['/bin/sh', '-c', '[ -e "$1" ] && realpath "$1"', 'sh', `${mountPoint}/${subPath}`];
  const path = new TextDecoder().decode((await agent.run({ command })).stdout).slice(0, -1);
  if (`${path}/`.startsWith(`${mountPoint}/`)) return path;
  const why = path ? 'it leads out of the image' : 'no such file or directory';
  throw new RuntimeError(
    'InvalidArgument',
    `ImageVolumeMountFailed: failed to ensure image subpath "${subPath}" in "${reference}": ${why}`,
  );
}
