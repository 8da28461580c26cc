// The subcommands that start, stop and remove existing containers.

import { readConfirmation } from '../../../base/command/confirm.ts';
import { bool, text } from '../../../base/command/flags.ts';
import { isActive } from '../../../nodes/dockerd/api.ts';
import { type ComposeCommand, isRequested } from '../context.ts';
import { replicasOf, serviceOf } from '../labels.ts';
import { removeStopped, startAll, stopAll } from '../lifecycle.ts';
import { restartedWith } from '../loader/references.ts';
import { progress } from '../output.ts';
import { findContainers } from '../project.ts';
import { timeoutFlag } from './flags.ts';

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
    const { project, all, containers } = await findContainers(context);
    const dependents = restartedWith(project?.model.services ?? {}, context.args);
    containers.push(...dependents.flatMap((key) => replicasOf(all, key)));
    await stopAll(context, { project, containers });
    // The old records still show the containers as running, so startAll would skip them.
    const stopped = await Promise.all(containers.map(({ name }) => context.daemon.call('container', name)));
    await startAll(context, { project, containers: stopped });
  },
};

export const kill: ComposeCommand = {
  use: 'kill [SERVICE...]',
  short: 'Send a signal to containers',
  flags: [
    text('signal', 'The signal to send', { short: 's', default: 'SIGKILL' }),
    bool('remove-orphans', 'Also kill the containers of services that the files no longer have'),
  ],
  async action(context) {
    const { daemon, flags, io } = context;
    const { project, all } = await findContainers(context);
    // Unlike `stop`, this includes one-off containers.
    const running = all.filter((container) => {
      const key = serviceOf(container);
      const isEnabled = !project || project.selected.includes(key) || flags.bool('remove-orphans');
      return isEnabled && isRequested(context, key) && isActive(container);
    });
    if (running.length === 0) io.stderr('No container to kill\n');

    // All at once, since a container may exit as soon as one that it depends on is gone.
    const kills = running.map(async ({ name, status }) => {
      await daemon.call('kill', status.id, flags.string('signal'));
      progress(context, `Container ${name}`, 'Killed');
    });
    await Promise.all(kills);
  },
};

export const rm: ComposeCommand = {
  use: 'rm [SERVICE...]',
  short: 'Remove stopped containers',
  flags: [
    bool('force', 'Do not prompt for confirmation', { short: 'f' }),
    bool('stop', 'Stop the containers first', { short: 's' }),
    bool('volumes', 'Also remove their anonymous volumes', { short: 'v' }),
    bool('all', 'No effect', { short: 'a', hidden: true }),
  ],
  async action(context) {
    const { flags, io } = context;
    const group = await findContainers(context);
    if (flags.bool('stop')) await stopAll(context, group);
    const stopped = group.containers.filter((container) => flags.bool('stop') || !isActive(container));
    if (stopped.length === 0) {
      io.stderr('No stopped containers\n');
      return;
    }

    const notice = `Going to remove ${stopped.map(({ name }) => name).join(', ')}`;
    io.stdout(flags.bool('force') ? `${notice}\n` : `? ${notice} (y/N) `);
    if (flags.bool('force') || (await readConfirmation(io))) await removeStopped(context, stopped);
  },
};
