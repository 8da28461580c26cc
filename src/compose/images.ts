// Builds and pulls the images of services.

import type { Context } from '../docker/client.ts';
import { build as dockerBuild } from '../docker/commands/build.ts';
import { pullImage } from '../docker/commands/transfer.ts';
import { absolute } from '../files/path.ts';
import { imageOf } from './container-options.ts';
import { runDockerCommand } from './context.ts';
import type { Model } from './loader/schema.ts';
import { progress } from './output.ts';

function repeatedFlag(flag: string, table: Record<string, string | null> = {}): string[] {
  return Object.entries(table).map(([name, value]) => `--${flag}=${name}=${value}`);
}

/** Does nothing for a service without `build`. */
export async function buildService(
  context: Context,
  model: Model,
  key: string,
  extraFlags: string[] = [],
): Promise<void> {
  const build = model.services[key]?.build;
  if (!build?.context) return;
  const { dockerfile = '', target = '' } = build;
  const image = imageOf(model, key);

  const words = ['-t', image, '--target', target];
  words.push(...repeatedFlag('build-arg', build.args), ...repeatedFlag('label', build.labels));
  if (dockerfile !== 'Dockerfile') words.push('-f', absolute(dockerfile, build.context));
  words.push(...extraFlags, build.context);

  const code = await runDockerCommand(context, dockerBuild, words);
  if (code !== 0) throw new Error(`failed to build "${key}"`);
  progress(context, `Image ${image}`, 'Built');
}

export async function pullService(context: Context, model: Model, key: string): Promise<void> {
  const image = imageOf(model, key);
  const code = await pullImage(context, image, () => {});
  if (code !== 0) throw new Error(`failed to pull the image of "${key}"`);
  progress(context, `Image ${image}`, 'Pulled');
}

/** Builds come first, because a service may use the image that another one builds. */
export async function ensureImages(context: Context, model: Model, keys: string[]): Promise<void> {
  async function isMissing(key: string): Promise<boolean> {
    const image = await context.daemon.call('findImage', imageOf(model, key), context.podman);
    return !image;
  }

  const rebuilds = context.flags.bool('build');
  for (const key of keys) {
    if (rebuilds || (await isMissing(key))) await buildService(context, model, key);
  }
  for (const key of keys) {
    if (await isMissing(key)) await pullService(context, model, key);
  }
}
