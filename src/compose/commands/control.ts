// The subcommands that start, stop and remove existing containers.

import { bool } from '../../command/flags.ts';
import type { ContainerRecord } from '../../dockerd/api.ts';
import type { ComposeCommand } from '../context.ts';
import { isOneOff, serviceOf } from '../labels.ts';
import { removeAll, startAll, stopAll } from '../lifecycle.ts';
import { type FoundGroup, findContainers } from '../project.ts';
import { removeResources } from '../resources.ts';
import { orphansFlag, timeoutFlag } from './flags.ts';

export const start: ComposeCommand = {
  use: 'start [SERVICE...]',
  short: 'Start existing containers',
  flags: [],
  async action(context) {
    const group = await findContainers(context);
    if (group.containers.length === 0) {
      throw new Error(`no container found for project "${group.projectName}": not found`);
    }
    await startAll(context, group);
  },
};

export const stop: ComposeCommand = {
  use: 'stop [SERVICE...]',
  short: 'Stop containers',
  flags: [timeoutFlag],
  async action(context) {
    await stopAll(context, await findContainers(context));
  },
};

export const restart: ComposeCommand = {
  use: 'restart [SERVICE...]',
  short: 'Restart containers',
  flags: [timeoutFlag],
  async action(context) {
    const { project, containers } = await findContainers(context);
    await stopAll(context, { project, containers });
    // The old records still show the containers as running, so startAll would skip them.
    const stopped = await Promise.all(containers.map(({ name }) => context.daemon.call('container', name)));
    await startAll(context, { project, containers: stopped });
  },
};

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
  flags: [bool('volumes', 'Also remove volumes', { short: 'v' }), orphansFlag, timeoutFlag],
  async action(lazyContext) {
    // Finds the daemon first, so that a missing node is reported before any problem in the files.
    const context = { ...lazyContext, daemon: lazyContext.daemon };
    const { flags, args } = context;
    const isWholeProject = args.length === 0;
    const group = await findContainers(context);
    if (isWholeProject && flags.bool('remove-orphans')) group.containers.push(...orphansOf(group));
    await removeAll(context, group);
    if (!isWholeProject) return;

    await removeResources(context, group, 'networks');
    if (flags.bool('volumes')) await removeResources(context, group, 'volumes');
  },
};
