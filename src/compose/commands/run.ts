// docker compose exec and docker compose run.

import { bool, int } from '../../command/flags.ts';
import { assignments, type Context } from '../../docker/client.ts';
import { exec as dockerExec, run as dockerRun } from '../../docker/commands/run.ts';
import { createContainer, startAttached, startContainer } from '../../docker/lifecycle.ts';
import { isActive } from '../../dockerd/api.ts';
import { fnv1a64 } from '../../lib/encoding/checksum.ts';
import { containerOptions } from '../container-options.ts';
import { converge, prepare } from '../converge.ts';
import { startAll, waitForDependencies } from '../lifecycle.ts';
import { splitCommand } from '../loader/short-syntax.ts';
import { command, findContainers, givenFlags, label, labelOf, openProject, runDocker, warn } from '../project.ts';
import { startFlags } from './up.ts';

const fromDocker = (names: string) => (dockerRun.flags ?? []).filter(({ name }) => names.split(' ').includes(name));
const processFlags = [...fromDocker('env user workdir interactive tty'), bool('no-tty', 'No TTY', { short: 'T' })];
const execFlags = [...processFlags, int('index', 'The number of the container, if the service has several')];
const portsFlag = bool('service-ports', "Publish the service's ports", { short: 'P' });
const runFlags = [...processFlags, ...startFlags, ...fromDocker('rm name entrypoint'), portsFlag];

/** Unlike in docker, both are on by default. */
function streams({ flags, io }: Context) {
  const stdin = !flags.bool('detach') && Boolean(io.stdin);
  return { stdin, tty: stdin && !flags.bool('no-tty') && Boolean(io.tty?.prints) };
}

export const exec = command('exec SERVICE COMMAND...', 'Run a command in a container', execFlags, async (context) => {
  const [key = '', ...words] = context.args;
  const index = context.flags.int('index');
  const running = (await findContainers(context, [key])).containers.filter(isActive);
  const found = running.find((each) => !index || labelOf(each, 'container-number') === String(index));
  if (!found) throw new Error(`service "${key}" is not running${index ? ` container #${index}` : ''}`);
  const { stdin, tty } = streams(context);
  const options = givenFlags(context).filter((word) => /^--(env|user|workdir)=/.test(word));
  return runDocker(context, dockerExec, [...options, `-i=${stdin}`, `-t=${tty}`, found.status.id, ...words]);
});

export const run = command('run SERVICE [COMMAND...]', 'Run a one-off container', runFlags, async (context) => {
  const { flags, io } = context;
  const [key = '', ...words] = context.args;
  const project = await openProject(context, [key]);
  const dependencies = flags.bool('no-deps') ? [] : project.selected.slice(0, -1);
  await prepare(context, project, [...dependencies, key]);
  await startAll(context, { project, containers: await converge(context, project, dependencies) });
  await waitForDependencies(context, project, key);

  const { environment } = project.model.services[key]!;
  Object.assign(environment!, assignments(flags.list('env'), io.environment()));
  const options = { ...containerOptions(project, key, 1), ...streams(context), autoRemove: flags.bool('rm') };
  const suffix = fnv1a64(String(io.clock.now())).toString(16).slice(-12);
  options.name = flags.string('name') || `${project.model.name}-${key}-run-${suffix}`;
  options.labels![label('oneoff')] = 'True';
  options.networks = options.networks!.map(({ name }) => ({ name }));
  options.restart = { policy: 'no' };
  const scope = { path: ['--entrypoint'], folder: '', warn: (message: string) => warn(context, message), spend() {} };
  if (flags.changed('entrypoint')) options.entrypoint = splitCommand(flags.string('entrypoint'), scope);
  if (flags.changed('entrypoint') || words.length > 0) options.args = words;
  if (!flags.bool('service-ports')) options.ports = [];
  for (const name of ['user', 'workdir'] as const) {
    if (flags.changed(name)) options[name] = flags.string(name);
  }
  const container = await createContainer(context, options);
  if (!flags.bool('detach')) return startAttached(context, container, options.stdin);
  await startContainer(context, container);
  return io.stdout(`${container.status.id}\n`);
});
