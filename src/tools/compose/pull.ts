// Pulls the images of services.

import { fullName } from '../../kubernetes/cri/image-reference.ts';
import { repositoryOf } from '../../nodes/dockerd/api.ts';
import type { Context } from '../docker/client.ts';
import { pullImage } from '../docker/commands/transfer.ts';
import { progress, warn } from './output.ts';

const discard = () => {};
const minIdLength = 4;
const slowPullMs = 10_000;

/** The daemon also matches any prefix of an ID, but a name such as "db" must not select an unrelated image. */
export async function findImage({ daemon, podman }: Context, image: string) {
  const found = await daemon.call('findImage', image, podman);
  return found?.matched || image.length >= minIdLength ? found : undefined;
}

/** The daemon keeps a built image in place of a pulled one, and that image has no digest in the repository. */
async function reportPulled(context: Context, image: string): Promise<void> {
  const repository = repositoryOf(fullName(image));
  const { repoDigests = [] } = (await findImage(context, image)) ?? {};
  const isPulled = repoDigests.some((reference) => repositoryOf(reference) === repository);
  const outcome = isPulled ? 'Pulled' : 'Skipped: it was built, tagged or loaded here. To pull it, remove it first';
  progress(context, `Image ${image}`, outcome);
}

/** Prints the cause of a failure with its advice, and resolves with false. */
export async function pullRequired(context: Context, image: string): Promise<boolean> {
  progress(context, `Image ${image}`, 'Pulling');
  const code = await pullImage(context, image, discard);
  if (code === 0) await reportPulled(context, image);
  return code === 0;
}

/** For an image that can be built, a failure is expected, and the daemon's advice to use other images would mislead. */
export async function pullBuildable(context: Context, image: string, builder: string): Promise<boolean> {
  progress(context, `Image ${image}`, 'Pulling');
  // Not a timeout, because an unresponsive registry looks the same here as a large layer of a course's image.
  const cancelAdvice = context.io.clock.after(slowPullMs, () => {
    const advice = `To build it instead, press Ctrl-C and run: docker compose build ${builder}`;
    progress(context, `Image ${image}`, `Still pulling. ${advice}`);
  });
  const silent = { ...context, io: { ...context.io, stderr: discard, hint: discard } };
  const code = await pullImage(silent, image, discard).finally(cancelAdvice);
  if (code === 0) await reportPulled(context, image);
  else progress(context, `Image ${image}`, `Not pulled. To see why: docker pull ${image}`);
  return code === 0;
}

/**
 * Whether a bundled image or the image map would replace an image that the project builds. Neither has the project's
 * code, so the caller skips the pull.
 */
export async function skipsStandIn(context: Context, image: string): Promise<boolean> {
  if (!(await context.daemon.call('hasStandIn', image))) return false;
  warn(
    context,
    `"${image}" is not pulled, because only a stand-in is available here. Real Compose pulls it instead of building it, if its registry has it. To always build it, set pull_policy: build.`,
  );
  return true;
}

export const pullFailure = (key: string) => new Error(`failed to pull the image of "${key}"`);
