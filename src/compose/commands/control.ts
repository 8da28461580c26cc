// The subcommands that start, stop and remove existing containers.

import { bool, int } from '../../command/flags.ts';
import type { ContainerRecord } from '../../dockerd/api.ts';
import { titles } from '../converge.ts';
import { removeAll, startAll, stopAll } from '../lifecycle.ts';
import { command, findContainers, label, labelOf, progress } from '../project.ts';

export const timeoutFlag = int('timeout', 'Seconds to wait before killing a container', { short: 't' });
export const orphansFlag = bool('remove-orphans', 'Remove the containers of services that the files no longer have');

export const start = command('start [SERVICE...]', 'Start existing containers', [], async (context) => {
  const group = await findContainers(context);
  if (group.containers.length === 0) throw new Error(`no container found for project "${group.name}": not found`);
  await startAll(context, group);
});

export const stop = command('stop [SERVICE...]', 'Stop containers', [timeoutFlag], async (context) => {
  await stopAll(context, await findContainers(context));
});

export const restart = command('restart [SERVICE...]', 'Restart containers', [timeoutFlag], async (context) => {
  const { project, containers: running } = await findContainers(context);
  await stopAll(context, { project, containers: running });
  const containers = await Promise.all(running.map(({ name }) => context.daemon.call('container', name)));
  await startAll(context, { project, containers });
});

const downFlags = [bool('volumes', 'Also remove volumes', { short: 'v' }), orphansFlag, timeoutFlag];

export const down = command('down [SERVICE...]', 'Remove containers and networks', downFlags, async (context) => {
  const { daemon, flags, args } = context;
  const { name, project, all, containers } = await findContainers(context);
  const isOrphan = (each: ContainerRecord) =>
    labelOf(each, 'oneoff') === 'True' || project?.declared.includes(labelOf(each, 'service')) === false;
  if (args.length === 0 && flags.bool('remove-orphans')) containers.push(...all.filter(isOrphan));
  await removeAll(context, { project, containers });
  if (args.length > 0) return;
  for (const kind of flags.bool('volumes') ? (['networks', 'volumes'] as const) : (['networks'] as const)) {
    for (const each of (await daemon.call(kind)).filter(({ labels }) => labels[label('project')] === name)) {
      const declared = Object.values(project?.model[kind] ?? {}).find((own) => own.name === each.name);
      // A volume that the files no longer declare keeps its data.
      if (declared?.external || (project && !declared && kind === 'volumes')) continue;
      const failure = await daemon.call(`remove${titles[kind]}`, each.name).catch((error: Error) => error);
      progress(context, `${titles[kind]} ${each.name}`, failure ? `Not removed: ${failure.message}` : 'Removed');
    }
  }
});
