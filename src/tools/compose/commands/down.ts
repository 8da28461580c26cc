// `docker compose down` removes a project's containers and networks, and optionally its volumes and images.

import { bool, text } from '../../../base/command/flags.ts';
import type { ContainerRecord } from '../../../nodes/dockerd/api.ts';
import type { ComposeCommand } from '../context.ts';
import { removeImages } from '../images.ts';
import { isOneOff, serviceOf } from '../labels.ts';
import { removeAll } from '../lifecycle.ts';
import { type FoundGroup, findContainers } from '../project.ts';
import { removeResources } from '../resources.ts';
import { orphansFlag, timeoutFlag } from './flags.ts';

const imageModes = ['local', 'all'];

/** For `down`, one-off containers count as orphans too. */
function orphansOf({ project, all }: FoundGroup): ContainerRecord[] {
  return all.filter((container) => {
    const isUndeclared = project !== undefined && !project.declared.includes(serviceOf(container));
    return isUndeclared || isOneOff(container);
  });
}

export const down: ComposeCommand = {
  use: 'down [SERVICE...]',
  short: 'Remove containers and networks',
  flags: [
    bool('volumes', 'Also remove volumes', { short: 'v' }),
    text('rmi', 'Also remove images: all, or local for those without an image attribute', { choices: imageModes }),
    orphansFlag,
    timeoutFlag,
  ],
  async action(lazyContext) {
    const imageMode = lazyContext.flags.string('rmi');
    if (imageMode && !imageModes.includes(imageMode)) throw new Error(`invalid value for --rmi: "${imageMode}"`);

    // Finds the daemon first, so that a missing node is reported before any problem in the files.
    const context = { ...lazyContext, daemon: lazyContext.daemon };
    const { flags, args } = context;
    const isWholeProject = args.length === 0;
    const group = await findContainers(context);
    if (isWholeProject && flags.bool('remove-orphans')) group.containers.push(...orphansOf(group));
    await removeAll(context, group);
    if (imageMode) await removeImages(context, group, imageMode);
    if (!isWholeProject) return;

    await removeResources(context, group, 'networks');
    if (flags.bool('volumes')) await removeResources(context, group, 'volumes');
  },
};
