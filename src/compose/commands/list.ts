// The subcommands that list a project's containers, and the projects.

import { bool } from '../../command/flags.ts';
import { containerRow, stateOf } from '../../docker/commands/containers.ts';
import { listFlags, printRows } from '../../docker/commands/format.ts';
import { isActive } from '../../dockerd/api.ts';
import { groupBy } from '../../lib/group-by.ts';
import { command, findContainers, labelOf } from '../project.ts';

const flags = [...listFlags, bool('all', 'Also show what is stopped', { short: 'a' })];

export const ps = command('ps [SERVICE...]', 'List containers', flags, async (context) => {
  const { all, containers } = await findContainers(context);
  const rows = (context.args.length > 0 ? containers : all)
    .filter((each) => context.flags.bool('all') || (isActive(each) && labelOf(each, 'oneoff') !== 'True'))
    .map((each) => ({ ...containerRow(context, each), Name: each.name, Service: labelOf(each, 'service') }));
  const columns = ['Name', 'Image', 'Command', 'Service', 'RunningFor', 'Status', 'Ports'];
  const titles = Object.fromEntries([...columns, 'ID', 'State'].map((name) => [name, name.toUpperCase()]));
  printRows<string>(context, { ...titles, RunningFor: 'CREATED' }, columns, rows);
});

export const ls = command('ls', 'List projects', flags, async (context) => {
  const shown = (await context.daemon.call('containers')).filter((each) => context.flags.bool('all') || isActive(each));
  const projects = [...groupBy(shown, (each) => labelOf(each, 'project'))].filter(([name]) => name).sort();
  const rows = projects.map(([Name, members]) => {
    const Status = [...groupBy(members, stateOf)].map(([state, { length }]) => `${state}(${length})`).join(', ');
    return { ID: Name, Name, Status, ConfigFiles: labelOf(members[0]!, 'project.config_files') };
  });
  const titles = { Name: 'NAME', Status: 'STATUS', ConfigFiles: 'CONFIG FILES' };
  printRows(context, titles, ['Name', 'Status', 'ConfigFiles'], rows);
});
