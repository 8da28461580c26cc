// The subcommands that list a project's containers, and the projects.

import { bool } from '../../../base/command/flags.ts';
import { type ContainerRecord, isActive, stateOf } from '../../../nodes/dockerd/api.ts';
import { containerRow } from '../../docker/commands/containers.ts';
import { listFlags, printRows } from '../../docker/commands/format.ts';
import type { ComposeCommand } from '../context.ts';
import { isOneOff, labelOf, serviceOf } from '../labels.ts';
import { findContainers } from '../project.ts';

const flags = [...listFlags, bool('all', 'Also show what is stopped', { short: 'a' })];

const containerHeaders = {
  Name: 'NAME',
  Image: 'IMAGE',
  Command: 'COMMAND',
  Service: 'SERVICE',
  RunningFor: 'CREATED',
  Status: 'STATUS',
  Ports: 'PORTS',
  ID: 'ID',
  State: 'STATE',
};

export const ps: ComposeCommand = {
  use: 'ps [SERVICE...]',
  short: 'List containers',
  flags,
  async action(context) {
    const { all, containers } = await findContainers(context);
    let shown = context.args.length > 0 ? containers : all;
    if (!context.flags.bool('all')) {
      shown = shown.filter((container) => isActive(container) && !isOneOff(container));
    }

    const rows = shown.map((container) => ({
      ...containerRow(context, container),
      Name: container.name,
      Service: serviceOf(container),
    }));
    printRows(
      context,
      containerHeaders,
      ['Name', 'Image', 'Command', 'Service', 'RunningFor', 'Status', 'Ports'],
      rows,
    );
  },
};

const projectHeaders = { Name: 'NAME', Status: 'STATUS', ConfigFiles: 'CONFIG FILES' };

function projectRow(name: string, containers: ContainerRecord[]) {
  const byState = Map.groupBy(containers, stateOf);
  const counts = [...byState].map(([state, members]) => `${state}(${members.length})`);
  return {
    ID: name,
    Name: name,
    Status: counts.join(', '),
    ConfigFiles: labelOf(containers[0]!, 'project.config_files'),
  };
}

export const ls: ComposeCommand = {
  use: 'ls',
  short: 'List projects',
  flags,
  async action(context) {
    const all = await context.daemon.call('containers');
    const shown = context.flags.bool('all') ? all : all.filter(isActive);
    const byProject = Map.groupBy(shown, (container) => labelOf(container, 'project'));

    const names = [...byProject.keys()].filter((name) => name !== '').sort();
    const rows = names.map((name) => projectRow(name, byProject.get(name)!));
    printRows(context, projectHeaders, ['Name', 'Status', 'ConfigFiles'], rows);
  },
};
