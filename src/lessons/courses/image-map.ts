// Adds a course's image map to a sandbox's cluster configuration, which its files and links then carry.
//
// Invariant: the sandbox's own entries, such as its lesson's, are never changed.

import type { ImageMap } from '../../kubernetes/cri/image-map.ts';

/** A setting of the sandbox: the entries of its image map that came from the course. */
export const givenImageMapKey = 'course/image-map';

function filterEntries(map: ImageMap, keep: (name: string, replacement: string) => boolean): ImageMap | undefined {
  const entries = Object.entries(map).filter(([name, replacement]) => keep(name, replacement));
  return entries.length > 0 ? Object.fromEntries(entries) : undefined;
}

/** The entries that did not come from the course, if there are any. */
export const ownImageMap = (stored: ImageMap = {}, given: ImageMap = {}): ImageMap | undefined =>
  filterEntries(stored, (name, replacement) => given[name] !== replacement);

interface SandboxImageMap {
  imageMap: ImageMap | undefined;
  given: ImageMap | undefined;
}

/** Replaces the entries of the course's earlier version with those of `latest`. */
export function updateImageMap({ imageMap, given }: SandboxImageMap, latest: ImageMap = {}): SandboxImageMap {
  const own = ownImageMap(imageMap, given);
  const added = filterEntries(latest, (name) => !own || !Object.hasOwn(own, name));
  return { imageMap: added ? { ...added, ...own } : own, given: added };
}
