// The subcommands that show the processes and the resource usage of a project's containers.

import { formatTable } from '../../../base/command/tabwriter.ts';
import { type ContainerRecord, isActive } from '../../../nodes/dockerd/api.ts';
import { printStats, statsFlags } from '../../docker/commands/stats.ts';
import { type ComposeCommand, isRequested } from '../context.ts';
import { isOneOff, labelOf, serviceOf } from '../labels.ts';
import { findContainers } from '../project.ts';

const topTabs = { minWidth: 4, padding: 2 };

export const top: ComposeCommand = {
  use: 'top [SERVICE...]',
  short: 'List the processes of containers',
  flags: [],
  async action(context) {
    const { all } = await findContainers(context);
    const rows: string[][] = [];
    for (const container of all) {
      const key = serviceOf(container);
      if (container.status.state !== 'running' || !isRequested(context, key)) continue;

      const { titles, processes } = await context.daemon.call('top', container.status.id, []);
      const number = isOneOff(container) ? '' : labelOf(container, 'container-number');
      if (rows.length === 0) rows.push(['SERVICE', '#', ...titles]);
      for (const fields of processes) rows.push([key, number, ...fields]);
    }
    context.io.stdout(formatTable(rows, topTabs));
  },
};

export const stats: ComposeCommand = {
  use: 'stats [SERVICE]',
  short: 'Show the resource usage of containers, live',
  flags: statsFlags,
  async action(context) {
    const { args, flags } = context;
    if (args.length > 1) throw new Error(`accepts at most 1 arg(s), received ${args.length}`);
    const { projectName } = await findContainers(context);

    function isShown(container: ContainerRecord): boolean {
      const isSelected = labelOf(container, 'project') === projectName && isRequested(context, serviceOf(container));
      return isSelected && (flags.bool('all') || isActive(container));
    }
    return printStats(context, (all) => all.filter(isShown));
  },
};
