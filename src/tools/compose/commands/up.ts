// `docker compose up` makes a project's containers match its files, and starts them.

import { bool } from '../../../base/command/flags.ts';
import { type ContainerRecord, isActive } from '../../../nodes/dockerd/api.ts';
import { type Context, DaemonClient } from '../../docker/client.ts';
import { type ComposeCommand, isRequested } from '../context.ts';
import { serviceOf } from '../labels.ts';
import { startAll, stopAll } from '../lifecycle.ts';
import type { Project } from '../loader/load.ts';
import { logPrinter, shortName } from '../log-printer.ts';
import type { Group } from '../project.ts';
import { Condition, waitFor } from '../wait.ts';
import { createServices } from './create.ts';
import { convergeFlags, prepareFlags, startFlags, timeoutFlag } from './flags.ts';

/** A context whose requests `signal` cancels, instead of Ctrl-C. */
function withSignal(context: Context, signal: AbortSignal | undefined): Context {
  const io = { ...context.io, signal };
  return { ...context, io, daemon: new DaemonClient(io) };
}

/** Starts the containers and prints their logs until all have exited. Ctrl-C stops them. */
async function runAttached(context: Context, group: Group): Promise<void> {
  const { io } = context;
  const isAttached = (key: string) => isRequested(context, key) && group.project?.model.services[key]?.attach !== false;
  const attached = group.containers.filter((container) => isAttached(serviceOf(container)));
  const ended = new AbortController();
  const logSignal = io.signal ? AbortSignal.any([ended.signal, io.signal]) : ended.signal;
  const printer = logPrinter(withSignal(context, logSignal), attached);

  const followed: Promise<void>[] = [];
  function follow(container: ContainerRecord): void {
    if (attached.includes(container)) followed.push(printer.follow(container).catch(() => {}));
  }

  try {
    const names = attached.map(shortName).sort();
    io.stdout(`Attaching to ${names.join(', ')}\n`);
    for (const container of attached) await printer.skipExisting(container);
    for (const container of attached.filter(isActive)) follow(container);
    await startAll(context, group, follow);
    await Promise.all(followed);
  } finally {
    ended.abort();
    if (io.signal?.aborted) {
      io.stderr('Gracefully stopping...\n');
      await stopAll(withSignal(context, undefined), group);
    }
  }
}

/** What --wait expects of a service: to complete if one of `started` waits for that, or else to be ready. */
function expectedCondition({ model }: Project, started: string[], service: string): string {
  const conditions = started.map((key) => model.services[key]?.depends_on?.[service]?.condition);
  return conditions.includes(Condition.Completed) ? Condition.Completed : Condition.Ready;
}

export const up: ComposeCommand = {
  use: 'up [SERVICE...]',
  short: 'Create, update and start containers',
  flags: [
    ...startFlags,
    ...prepareFlags,
    ...convergeFlags,
    bool('wait', 'Run in the background, and wait until the services are running or healthy'),
    timeoutFlag,
  ],
  async action(context) {
    const { flags } = context;
    const { project, keys, containers } = await createServices(context);
    if (!flags.bool('detach') && !flags.bool('wait')) {
      await runAttached(context, { project, containers });
      return;
    }

    await startAll(context, { project, containers });
    if (!flags.bool('wait')) return;
    for (const container of containers) {
      await waitFor(context, container, expectedCondition(project, keys, serviceOf(container)));
    }
  },
};
