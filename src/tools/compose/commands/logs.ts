// `docker compose logs` prints or follows the logs of a project's containers.

import { bool } from '../../../base/command/flags.ts';
import { logs as dockerLogs } from '../../docker/commands/containers.ts';
import type { ComposeCommand } from '../context.ts';
import { logPrinter } from '../log-printer.ts';
import { findContainers } from '../project.ts';

export const logs: ComposeCommand = {
  use: 'logs [SERVICE...]',
  short: 'Print the logs of services',
  flags: [...(dockerLogs.flags ?? []), bool('no-color', 'Do not colour the names')],
  async action(context) {
    const { flags } = context;
    const { containers } = await findContainers(context);
    const printer = logPrinter(context, containers);
    const tailLines = flags.int('tail') >= 0 ? flags.int('tail') : undefined;

    if (flags.bool('follow')) {
      await Promise.all(containers.map((container) => printer.follow(container, tailLines)));
    } else {
      for (const container of containers) await printer.read(container, { tailLines });
    }
  },
};
