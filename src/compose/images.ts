// Builds and pulls the images of services.

import type { Context } from '../docker/client.ts';
import { build as dockerBuild } from '../docker/commands/build.ts';
import { pullImage } from '../docker/commands/transfer.ts';
import { absolute } from '../files/path.ts';
import { imageOf } from './container-options.ts';
import type { Model } from './loader/schema.ts';
import { command, givenFlags, openProject, progress, runDocker } from './project.ts';

async function buildService(context: Context, model: Model, key: string, extra: string[] = []): Promise<void> {
  const { context: folder, dockerfile = '', args, labels, target = '' } = model.services[key]?.build ?? {};
  if (!folder) return;
  const each = (flag: string, table = {}) => Object.entries(table).map((pair) => `--${flag}=${pair.join('=')}`);
  const words = ['-t', imageOf(model, key), '--target', target, ...each('build-arg', args), ...each('label', labels)];
  if (dockerfile !== 'Dockerfile') words.push('-f', absolute(dockerfile, folder));
  if (await runDocker(context, dockerBuild, [...words, ...extra, folder])) throw new Error(`failed to build "${key}"`);
  progress(context, `Image ${imageOf(model, key)}`, 'Built');
}

async function pullService(context: Context, model: Model, key: string): Promise<void> {
  if (await pullImage(context, imageOf(model, key), () => {})) throw new Error(`failed to pull the image of "${key}"`);
  progress(context, `Image ${imageOf(model, key)}`, 'Pulled');
}

/** Builds come first, because a service may use the image that another one builds. */
export async function ensureImages(context: Context, model: Model, keys: string[]): Promise<void> {
  const isMissing = async (key: string) =>
    !(await context.daemon.call('findImage', imageOf(model, key), context.podman));
  for (const key of keys) {
    if (context.flags.bool('build') || (await isMissing(key))) await buildService(context, model, key);
  }
  for (const key of keys) {
    if (await isMissing(key)) await pullService(context, model, key);
  }
}

const buildFlags = (dockerBuild.flags ?? []).filter(({ name }) => /^(build-arg|no-cache|pull|push|quiet)$/.test(name));

export const build = command('build [SERVICE...]', 'Build the images of services', buildFlags, async (context) => {
  const { model, selected } = await openProject(context);
  const extra = givenFlags(context);
  for (const key of context.args.length > 0 ? context.args : selected) await buildService(context, model, key, extra);
});

export const pull = command('pull [SERVICE...]', 'Pull the images that are not built', [], async (context) => {
  const { model, selected } = await openProject(context);
  for (const key of context.args.length > 0 ? context.args : selected) {
    if (!model.services[key]?.build) await pullService(context, model, key);
  }
});
