// `docker compose exec` runs a command in a container of a service, and `run` in a new one.

import { bool } from '../../../base/command/flags.ts';
import { fnv1a64 } from '../../../base/lib/encoding/checksum.ts';
import type { ContainerOptions } from '../../../nodes/dockerd/api.ts';
import { assignments, type Context, getImage } from '../../docker/client.ts';
import { exec as dockerExec, run as dockerRun } from '../../docker/commands/run.ts';
import { createContainer, startAttached, startContainer } from '../../docker/lifecycle.ts';
import { containerOptions } from '../container-options.ts';
import { type ComposeCommand, dockerFlags, forwardedFlags, runDockerCommand } from '../context.ts';
import { converge, prepare } from '../converge.ts';
import { label } from '../labels.ts';
import { startAll } from '../lifecycle.ts';
import { linksOf } from '../links.ts';
import type { Project } from '../loader/load.ts';
import { splitCommand } from '../loader/short-syntax.ts';
import { warn } from '../output.ts';
import { openProject, runningReplica } from '../project.ts';
import { checkImageFlags } from '../pull-policy.ts';
import { waitForDependencies } from '../wait.ts';
import { indexFlag, prepareFlags, startFlags } from './flags.ts';

const nameSuffixLength = 12;
/** A one-off container has the options of this replica. */
const replica = 1;

const processFlags = [
  ...dockerFlags(dockerRun, ['env', 'user', 'workdir', 'interactive', 'tty']),
  bool('no-tty', 'No TTY', { short: 'T' }),
];

/** Unlike in docker, standard input and the TTY are on by default. */
function streamOptions({ flags, io }: Context) {
  const stdin = !flags.bool('detach') && Boolean(io.stdin);
  const tty = stdin && !flags.bool('no-tty') && Boolean(io.tty?.prints);
  return { stdin, tty };
}

export const exec: ComposeCommand = {
  use: 'exec SERVICE COMMAND...',
  short: 'Run a command in a container',
  passesArguments: true,
  flags: [...processFlags, indexFlag],
  async action(context) {
    const [key = '', ...command] = context.args;
    const container = await runningReplica(context, key);

    const { stdin, tty } = streamOptions(context);
    const options = forwardedFlags(context, ['env', 'user', 'workdir']);
    options.push(`-i=${stdin}`, `-t=${tty}`);
    return runDockerCommand(context, dockerExec, [...options, container.status.id, ...command]);
  },
};

/** The service's options, as changed by the command line. */
function oneOffOptions(context: Context, project: Project, key: string, command: string[]): ContainerOptions {
  const { flags, io } = context;
  const service = project.model.services[key]!;
  service.environment = { ...service.environment, ...assignments(flags.list('env'), io.environment()) };

  const defaults = containerOptions(project, key, replica);
  const suffix = fnv1a64(String(io.clock.now())).toString(16).slice(-nameSuffixLength);
  const options: ContainerOptions = {
    ...defaults,
    ...streamOptions(context),
    autoRemove: flags.bool('rm'),
    name: flags.string('name') || `${project.model.name}-${key}-run-${suffix}`,
    labels: { ...defaults.labels, [label('oneoff')]: 'True' },
    // Without its aliases, the container receives none of the service's traffic.
    networks: defaults.networks!.map(({ name }) => ({ name })),
    restart: { policy: 'no' },
  };

  if (flags.changed('entrypoint')) {
    options.entrypoint = splitCommand(flags.string('entrypoint'), {
      path: ['--entrypoint'],
      warn: (message) => warn(context, message),
    });
  }
  if (flags.changed('entrypoint') || command.length > 0) options.args = command;
  if (!flags.bool('service-ports')) options.ports = [];
  if (flags.changed('user')) options.user = flags.string('user');
  if (flags.changed('workdir')) options.workdir = flags.string('workdir');

  const added = flags.list('cap-add');
  const dropped = flags.list('cap-drop');
  options.capAdd = [...(defaults.capAdd ?? []).filter((name) => !dropped.includes(name)), ...added];
  options.capDrop = [...(defaults.capDrop ?? []).filter((name) => !added.includes(name)), ...dropped];
  return options;
}

export const run: ComposeCommand = {
  use: 'run SERVICE [COMMAND...]',
  short: 'Run a one-off container',
  passesArguments: true,
  flags: [
    ...processFlags,
    ...startFlags,
    ...prepareFlags,
    ...dockerFlags(dockerRun, ['rm', 'name', 'entrypoint', 'cap-add', 'cap-drop']),
    bool('service-ports', "Publish the service's ports", { short: 'P' }),
  ],
  async action(context) {
    const { flags, io } = context;
    const [key = '', ...command] = context.args;
    checkImageFlags(flags);
    const project = await openProject(context, [key]);

    const dependencies = flags.bool('no-deps') ? [] : project.selected.filter((other) => other !== key);
    await prepare(context, project, [...dependencies, key]);
    const containers = await converge(context, project, dependencies);
    await startAll(context, { project, containers });
    await waitForDependencies(context, project, key);

    const options = oneOffOptions(context, project, key, command);
    options.links = await linksOf(context, project.model, key, replica);
    // createContainer would pull a missing image, against the pull policy.
    await getImage(context, options.image);
    const container = await createContainer(context, options);
    if (!flags.bool('detach')) return startAttached(context, container, Boolean(options.stdin));
    await startContainer(context, container);
    io.stdout(`${container.status.id}\n`);
    return 0;
  },
};
