// docker compose up.

import { array, bool } from '../../command/flags.ts';
import { type Context, DaemonClient } from '../../docker/client.ts';
import { type ContainerRecord, isActive } from '../../dockerd/api.ts';
import { converge, prepare } from '../converge.ts';
import { completion, startAll, stopAll, waitFor } from '../lifecycle.ts';
import type { Project } from '../loader/load.ts';
import { command, labelOf, openProject } from '../project.ts';
import { orphansFlag, timeoutFlag } from './control.ts';
import { logPrinter, shortName } from './logs.ts';

export const startFlags = [
  bool('detach', 'Run in the background', { short: 'd' }),
  bool('build', 'Build images even if they exist'),
  bool('no-deps', 'Do not start the services that these depend on'),
  orphansFlag,
];
const upFlags = [
  ...startFlags,
  array('scale', 'SERVICE=NUM: the number of containers of a service'),
  bool('force-recreate', 'Recreate containers even if they have not changed'),
  bool('wait', 'Run in the background, and wait until the services are running or healthy'),
  timeoutFlag,
];

function withSignal(context: Context, signal?: AbortSignal): Context {
  return { ...context, io: { ...context.io, signal }, daemon: new DaemonClient({ ...context.io, signal }) };
}

/** Starts the containers and prints their logs until all have exited. Ctrl-C stops them. */
async function runAttached(context: Context, project: Project, containers: ContainerRecord[]): Promise<void> {
  const { io, args } = context;
  const attached = containers.filter((each) => args.length === 0 || args.includes(labelOf(each, 'service')));
  const ended = new AbortController();
  const printer = logPrinter(withSignal(context, AbortSignal.any([ended.signal, io.signal ?? ended.signal])), attached);
  const followed: unknown[] = [];
  const follow = (each: ContainerRecord) =>
    attached.includes(each) && followed.push(printer.follow(each).catch(() => {}));
  try {
    io.stdout(`Attaching to ${attached.map(shortName).sort().join(', ')}\n`);
    for (const each of attached) await printer.read(each, false, 1, () => {}); // skips earlier lines
    containers.filter(isActive).forEach(follow);
    await startAll(context, { project, containers }, follow);
    await Promise.all(followed);
  } finally {
    ended.abort();
    if (io.signal?.aborted) io.stderr('Gracefully stopping...\n');
    if (io.signal?.aborted) await stopAll(withSignal(context), { project, containers });
  }
}

export const up = command('up [SERVICE...]', 'Create, update and start containers', upFlags, async (context) => {
  const { flags, args } = context;
  const project = await openProject(context);
  const { services } = project.model;
  const keys = project.selected.filter((key) => !flags.bool('no-deps') || args.length === 0 || args.includes(key));
  for (const value of flags.list('scale')) {
    if (!project.declared.includes(/^(.+)=\d+$/.exec(value)?.[1] ?? '')) {
      throw new Error(`invalid --scale option "${value}". Should be SERVICE=NUM, for a service of this project`);
    }
  }
  if (keys.length === 0) throw new Error('no service selected');
  await prepare(context, project, keys);
  const containers = await converge(context, project, keys);
  if (!flags.bool('detach') && !flags.bool('wait')) return runAttached(context, project, containers);
  await startAll(context, { project, containers });
  const isJob = (key: string) => keys.some((each) => services[each]?.depends_on?.[key]?.condition === completion);
  for (const each of flags.bool('wait') ? containers : []) {
    await waitFor(context, each, isJob(labelOf(each, 'service')) ? completion : 'ready');
  }
});
