// The subcommands that build and pull the images of services.

import { bool, text } from '../../../base/command/flags.ts';
import { fullName } from '../../../kubernetes/cri/image-reference.ts';
import type { Context } from '../../docker/client.ts';
import { build as dockerBuild } from '../../docker/commands/build.ts';
import { type ComposeCommand, dockerFlags, forwardedFlags } from '../context.ts';
import { buildersOf, buildService } from '../images.ts';
import type { Model, Service } from '../loader/schema.ts';
import { progress, warn } from '../output.ts';
import { openProject } from '../project.ts';
import { findImage, pullBuildable, pullFailure, pullRequired, skipsStandIn } from '../pull.ts';
import { policyFlag, pullsOnRequest } from '../pull-policy.ts';

const buildFlagNames = ['build-arg', 'no-cache', 'pull', 'push', 'quiet'];

export const build: ComposeCommand = {
  use: 'build [SERVICE...]',
  short: 'Build the images of services',
  flags: dockerFlags(dockerBuild, buildFlagNames),
  async action(context) {
    const { model, selected } = await openProject(context);
    const keys = context.args.length > 0 ? context.args : selected;
    const extraFlags = forwardedFlags(context, buildFlagNames);
    if (!keys.some((key) => model.services[key]?.build)) warn(context, 'No services to build');
    for (const key of keys) await buildService(context, model, key, extraFlags);
  },
};

/** The state to print for an image that is not to be pulled. */
async function skippedState(context: Context, service: Service, image: string): Promise<string | undefined> {
  const { flags } = context;
  const policy = policyFlag(flags, 'policy') ?? service.pull_policy;
  const isPresent = Boolean(await findImage(context, image));
  if (!pullsOnRequest(policy, image, isPresent)) {
    return policy === 'missing' ? 'Skipped: Image is already present locally' : `Skipped: the pull policy is ${policy}`;
  }
  if (service.build && flags.bool('ignore-buildable')) return 'Skipped: Image can be built';
  return undefined;
}

/** Resolves with the services that have to be built, because their pull failed. */
async function pullServices(context: Context, model: Model, keys: string[]): Promise<string[]> {
  const builders = buildersOf(model, keys);
  const attempted = new Set<string>();
  const mustBuild: string[] = [];

  for (const key of keys) {
    const service = model.services[key]!;
    const { image } = service;
    const skipped = image ? await skippedState(context, service, image) : 'Skipped: No image to be pulled';
    if (skipped) progress(context, image ? `Image ${image}` : key, skipped);
    if (!image || skipped || attempted.has(fullName(image))) continue;
    attempted.add(fullName(image));

    const builder = builders.get(fullName(image));
    if (!builder) {
      const isPulled = await pullRequired(context, image);
      if (!isPulled && !context.flags.bool('ignore-pull-failures')) throw pullFailure(key);
    } else if (!(await skipsStandIn(context, image))) {
      if (!(await pullBuildable(context, image, builder))) mustBuild.push(builder);
    }
  }
  return mustBuild;
}

export const pull: ComposeCommand = {
  use: 'pull [SERVICE...]',
  short: 'Pull the images of services',
  flags: [
    bool('ignore-buildable', 'Skip the images that can be built'),
    bool('ignore-pull-failures', 'Continue after a failed pull, and exit with 0'),
    bool('include-deps', 'Also pull the images of the services that these depend on'),
    text('policy', "Replace the services' pull_policy: missing or always", { choices: ['missing', 'always'] }),
    bool('quiet', 'Print no progress', { short: 'q' }),
  ],
  async action(context) {
    const { args, flags } = context;
    const { model, selected } = await openProject(context);
    const keys = args.length > 0 && !flags.bool('include-deps') ? args : selected;
    const mustBuild = await pullServices(context, model, keys);
    if (mustBuild[0] === undefined) return;

    warn(
      context,
      `Some service image(s) must be built from source by running: docker compose build ${mustBuild.join(' ')}`,
    );
    if (flags.bool('ignore-pull-failures')) return;
    throw new Error(
      `${pullFailure(mustBuild[0]).message}: to skip the images that can be built, add --ignore-buildable`,
    );
  },
};
