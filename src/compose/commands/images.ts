// The subcommands that build and pull the images of services.

import { build as dockerBuild } from '../../docker/commands/build.ts';
import { type ComposeCommand, dockerFlags, forwardedFlags } from '../context.ts';
import { buildService, pullService } from '../images.ts';
import { openProject } from '../project.ts';

const buildFlagNames = ['build-arg', 'no-cache', 'pull', 'push', 'quiet'];

export const build: ComposeCommand = {
  use: 'build [SERVICE...]',
  short: 'Build the images of services',
  flags: dockerFlags(dockerBuild, buildFlagNames),
  async action(context) {
    const { model, selected } = await openProject(context);
    const keys = context.args.length > 0 ? context.args : selected;
    const extraFlags = forwardedFlags(context, buildFlagNames);
    for (const key of keys) await buildService(context, model, key, extraFlags);
  },
};

export const pull: ComposeCommand = {
  use: 'pull [SERVICE...]',
  short: 'Pull the images that are not built',
  flags: [],
  async action(context) {
    const { model, selected } = await openProject(context);
    const keys = context.args.length > 0 ? context.args : selected;
    for (const key of keys) {
      if (!model.services[key]?.build) await pullService(context, model, key);
    }
  },
};
