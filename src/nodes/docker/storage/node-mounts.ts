// Folders of the user's computer that appear on a node, as kind's extraMounts do. The engine binds each into the node's
// container, which also works where it runs in a virtual machine. A pod's mount is resolved and pinned from there.

import { realpathSync } from 'node:fs';
import { attempt } from '../../../base/lib/errors.ts';
import { isWithin } from '../../../kubernetes/cri/node-files.ts';
import type { DockerSettings, NodeMount } from '../settings.ts';

export interface BoundMount extends NodeMount {
  /** Its path in the node's container. */
  root: string;
}

/** The deepest targets come first. */
export function mountsOf({ settings, nodeName }: { settings: DockerSettings; nodeName: string }): BoundMount[] {
  return (settings.mounts ?? [])
    .filter(({ node = nodeName }) => node === nodeName)
    .toSorted((a, b) => b.target.length - a.target.length)
    .map(({ source, target, readOnly }, i) => ({ source, target, readOnly, root: `/mounts/${i}` }));
}

/** The mount that has this normalized path of the node. */
export const mountAt = (mounts: readonly BoundMount[], path: string): BoundMount | undefined =>
  mounts.find(({ target }) => isWithin(path, target));

/** Throws if a source is gone, or is now a symlink, which the engine would follow. A pod or `git pull` can make it one. */
export function checkSources(mounts: readonly NodeMount[]): void {
  for (const { source, target } of mounts) {
    const real = attempt(() => realpathSync.native(source));
    if (real === source) continue;
    throw new Error(
      `${source}, which is mounted at ${target}, ${real ? `now leads to ${real}` : 'no longer exists'}. ` +
        'Restore it, name the mounts again with --mount or --config, or remove them all with --mount=',
    );
  }
}
