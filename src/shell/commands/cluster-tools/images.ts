// Loads images into the cluster. Nothing is copied, because nodes read the store of built, tagged and loaded images.

import { attempt } from '../../../base/lib/errors.ts';
import { localhostPortOf } from '../../../kubernetes/api/localhost-service.ts';
import { fullName } from '../../../kubernetes/cri/image-reference.ts';
import { familiarName } from '../../../nodes/dockerd/api.ts';
import { DaemonClient, hasOnlyDockerNodes } from '../../../tools/docker/client.ts';
import { type CommandContext, out } from '../../command.ts';

export const docker = (run: CommandContext, ...words: string[]): Promise<number> =>
  run.words(['/usr/bin/docker', ...words], run);

export const isFile = async (run: CommandContext, path: string): Promise<boolean> =>
  (await run.words(['/usr/bin/test', '-f', path], { ...run, internal: true })) === 0;

export async function loadArchive(run: CommandContext, path: string): Promise<void> {
  if (hasOnlyDockerNodes(run.io))
    throw new Error(
      `the nodes use the images of your computer's Docker Engine. Run this there: docker load --input ${path}`,
    );
  const input = ['-', '/dev/stdin'].includes(path) ? [] : ['--input', path];
  if ((await docker(run, 'load', ...input)) !== 0) throw new Error(`failed to load image archive ${path}`);
}

/** Resolves with false if docker has no such image. */
export async function loadImage(run: CommandContext, reference: string): Promise<boolean> {
  if (!attempt(() => fullName(reference))) return false;
  if (hasOnlyDockerNodes(run.io)) {
    out(run, `Image "${reference}" needs no loading: the nodes use the images of your computer's Docker Engine.\n`);
    return true;
  }
  const engine = new DaemonClient({ ...run.io, signal: run.signal });
  const isPodman = false;
  const image = await engine.call('findImage', reference, isPodman);
  if (!image) return false;
  const name = image.matched;
  if (!name || name.includes('@'))
    throw new Error(`name the image by its tag, as "docker images" lists it: ${reference}`);
  // An image that was only pulled is not in that store yet.
  await engine.call('tag', image.id, name);
  if (image.note) out(run, `${image.note}.\n`);
  const caveat = localhostPortOf(name) ? ' If a registry listens on that port, push it there instead.' : '';
  out(run, `Image "${familiarName(name)}" is present on all Linux nodes.${caveat}\n`);
  return true;
}
