// Builds, provides and removes the images of services.

import { absolute } from '../../base/files/path.ts';
import { fullName } from '../../kubernetes/cri/image-reference.ts';
import { familiarName, type ImageRecord } from '../../nodes/dockerd/api.ts';
import type { Context } from '../docker/client.ts';
import { build as dockerBuild } from '../docker/commands/build.ts';
import { defaultImage, imageOf } from './container-options.ts';
import { runDockerCommand } from './context.ts';
import { serviceOf } from './labels.ts';
import type { Model } from './loader/schema.ts';
import { progress, warn } from './output.ts';
import type { FoundGroup } from './project.ts';
import { findImage, pullBuildable, pullFailure, pullRequired, skipsStandIn } from './pull.ts';
import { effectivePolicy, pullsBeforeStart } from './pull-policy.ts';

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
  words.push(...(build.tags ?? []).map((tag) => `--tag=${tag}`));
  if (build.no_cache) words.push('--no-cache');
  if (build.pull) words.push('--pull');
  words.push(...extraFlags, build.context);

  const code = await runDockerCommand(context, dockerBuild, words);
  if (code !== 0) throw new Error(`failed to build "${key}"`);
  progress(context, `Image ${image}`, 'Built');
}

/** The service among `keys` that builds an image, by the image's full name. */
export function buildersOf(model: Model, keys: string[]): Map<string, string> {
  const builders = keys.filter((key) => model.services[key]?.build);
  return new Map(builders.map((key) => [fullName(imageOf(model, key)), key]));
}

/** Whether a service is built even if its image exists. */
function isRebuilt({ flags }: Context, model: Model, key: string): boolean {
  return effectivePolicy(flags, model.services[key]!) === 'build';
}

async function pullImages(context: Context, model: Model, keys: string[]): Promise<void> {
  const { flags } = context;
  const builders = buildersOf(model, keys);
  const attempted = new Set<string>();

  for (const key of keys) {
    const service = model.services[key]!;
    const { image } = service;
    if (!image || attempted.has(fullName(image))) continue;
    const isPresent = Boolean(await findImage(context, image));
    if (!pullsBeforeStart(effectivePolicy(flags, service), isPresent)) continue;
    attempted.add(fullName(image));

    const builder = builders.get(fullName(image));
    if (!builder) {
      if (!(await pullRequired(context, image))) throw pullFailure(key);
    } else if (!model.services[builder]!.image) {
      // Compose does not see that the default name of another service's image is the same.
      if (await pullBuildable(context, image, builder)) continue;
      throw new Error(`${pullFailure(key).message}: give "${builder}" the attribute image: ${image}`);
    } else if (flags.bool('no-build')) {
      // An image that stays missing is reported when its container is created.
      await pullRequired(context, image);
    } else if (!isRebuilt(context, model, builder) && !(await skipsStandIn(context, image))) {
      const isPulled = await pullBuildable(context, image, builder);
      if (isPulled && !isPresent) {
        warn(context, `"${image}" was pulled, so "${builder}" is not built. To run your own code, add --build.`);
      }
    }
  }
}

/** Pulls come first, so a service that has both `image` and `build` is built only if its image is still missing. */
export async function ensureImages(context: Context, model: Model, keys: string[]): Promise<void> {
  const { flags } = context;
  await pullImages(context, model, keys);
  if (flags.bool('no-build')) return;

  for (const key of keys) {
    const needsBuild = isRebuilt(context, model, key) || !(await findImage(context, imageOf(model, key)));
    if (needsBuild) await buildService(context, model, key);
  }
}

/** The images of a group. With 'local', only those that Compose named. */
function imagesOf({ projectName, project, containers }: FoundGroup, mode: string): string[] {
  if (project) {
    const { model, selected } = project;
    const keys = selected.filter((key) => mode === 'all' || !model.services[key]!.image);
    return keys.map((key) => imageOf(model, key));
  }
  if (mode === 'all') return containers.map(({ options }) => options.image);
  return containers.map((container) => defaultImage(projectName, serviceOf(container)));
}

/** Whether the daemon would refuse to remove the image. */
async function isInUse({ daemon }: Context, { id, names, matched }: ImageRecord): Promise<boolean> {
  // One of several names can always be removed, but a digest or an ID stands for all of them.
  if (names.length > 1) return !matched;
  const containers = await daemon.call('containers');
  return containers.some(({ imageId }) => imageId === id);
}

/** For `down --rmi`. Images that are in use stay. */
export async function removeImages(context: Context, group: FoundGroup, mode: string): Promise<void> {
  for (const reference of new Set(imagesOf(group, mode))) {
    const image = await findImage(context, reference);
    if (!image) continue;

    const subject = `Image ${familiarName(image.matched ?? reference)}`;
    if (await isInUse(context, image)) {
      progress(context, subject, 'Resource is still in use');
      continue;
    }
    const force = false;
    await context.daemon.call('removeImage', image.matched ?? image.id, force);
    progress(context, subject, 'Removed');
  }
}
