// Which mount has a path, and which files of the image the mounts hide.

import { cleanPath, isWithin, trimSlashes } from '../../../base/files/path.ts';
import type { Cause } from '../../causes/cause.ts';
import { record } from '../../observation.ts';
import { fileCauses } from './file-causes.ts';
import type { ContainerView, Mount } from './view.ts';
import { shownBy } from './wording.ts';

/** The innermost mount at or above a path. */
export function mountOver<M extends { mountPath: string }>(mounts: readonly M[] | undefined, path: string) {
  return mounts
    ?.filter(({ mountPath }) => isWithin(path, mountPath.replace(/\/$/, '')))
    .sort((a, b) => b.mountPath.length - a.mountPath.length)[0];
}

/** The paths that a mount is known to provide. With a subPath, the mount path itself is the file. */
export const pathsIn = ({ mountPath, subPath, files = [] }: Mount): string[] =>
  (subPath ? [''] : files).map((file) => cleanPath(`/${mountPath}/${file}`));

/** The paths that the container is known to see. */
export async function visiblePaths(view: ContainerView): Promise<string[]> {
  const mounts = await view.mounts();
  const inImage = (await view.imageFiles())?.paths ?? [];
  return [...inImage.filter((path) => !mountOver(mounts, path)), ...mounts.flatMap(pathsIn)];
}

/** A path that an error calls missing is in a mount. */
export const missingFromMount = (view: ContainerView, mount: Mount, path: string): Cause =>
  fileCauses.fileNotInMount({ ...shownBy(view, mount.field), mount, path });

/** For a file that an error calls missing: the mount that hides the image's copy. */
export async function hiddenFile(view: ContainerView, isWanted: (path: string) => boolean): Promise<Cause | undefined> {
  const mounts = await view.mounts();
  if (mounts.length === 0) return undefined;
  for (const path of (await view.imageFiles())?.paths.filter(isWanted) ?? []) {
    const mount = mountOver(mounts, path);
    if (!mount || path === trimSlashes(mount.mountPath)) continue;
    if (pathsIn(mount).some((each) => isWithin(each, path))) continue;
    const listing = record(view.key, `The files of the image ${view.spec.image} include ${path}.`);
    return fileCauses.mountHidesFile({ ...shownBy(view, mount.field, listing), mount, path });
  }
  return undefined;
}
