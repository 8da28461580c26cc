// Mounts an image's layers as an overlay file system.

/** mount(2) reads one page of options and ignores the rest. */
const maxOptionsLength = 4095;
const linkDirectory = '/run/l';

/**
 * Agent steps that mount `layers`, uppermost first, at `target`. The mount is read-only unless `state` names the parent
 * of its `upper` and `work` directories.
 */
export function mountOverlay(target: string, layers: readonly string[], state?: string): string[] {
  const options = (lower: readonly string[]) =>
    `lowerdir=${lower.join(':')}${state ? `,upperdir=${state}/upper,workdir=${state}/work` : ''}`;
  const mount = (lower: readonly string[]) => ['mount', 'overlay', target, 'overlay', options(lower)];
  if (options(layers).length <= maxOptionsLength) return mount(layers);
  // Short symbolic links, as in Docker's overlay2 driver. The kernel resolves them during the mount, and batches do not
  // interleave.
  const link = (index: number) => `${linkDirectory}/${index}`;
  return [
    ...['mkdir', linkDirectory, '700'],
    ...layers.flatMap((layer, index) => ['symlink', layer, link(index)]),
    ...mount(layers.map((_, index) => link(index))),
    ...['remove', linkDirectory],
  ];
}
