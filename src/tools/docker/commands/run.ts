// The subcommands that start processes: create, run, start, restart and exec.

import { bool } from '../../../base/command/flags.ts';
import type { ContainerRecord } from '../../../nodes/dockerd/api.ts';
import { type Context, type DockerCommand, errorText, forEach, relay } from '../client.ts';
import { createContainer, startAttached, startContainer } from '../lifecycle.ts';
import { detachKeysFlag, detachKeysOf } from './attach.ts';
import { createFlags, createOptions, interactiveFlag, processFlags, processOptions } from './container-flags.ts';
import { stopFlags, stopTimeout } from './containers.ts';
import { checkPlatform } from './platform.ts';

/** The exit codes of `docker run` when the container's command does not start. */
const ExitCode = { DaemonError: 125, CannotExecute: 126, NotFound: 127 };

/** On the default network, the lookup of another container's name is egress too. */
const noEgressHint =
  'Containers here have no internet access, and find each other by name only on a network from `docker network create`.';

async function createFromFlags(context: Context): Promise<ContainerRecord> {
  const options = await createOptions(context);
  checkPlatform(context);
  return createContainer(context, options);
}

/** Follows a foreground process that failed. */
async function hintAtEgress({ io, daemon }: Context, reference: string | ContainerRecord): Promise<void> {
  if (!io.hint) return;
  try {
    const { status } = typeof reference === 'string' ? await daemon.call('container', reference) : reference;
    if (await daemon.call('attemptedEgress', status.id)) io.hint(noEgressHint);
  } catch {} // The container or its node is gone, and the exit code matters more.
}

async function runInForeground(context: Context, container: ContainerRecord, detachKeys?: number[]): Promise<number> {
  const code = await startAttached(context, container, context.flags.bool('interactive'), detachKeys);
  if (code !== 0) await hintAtEgress(context, container);
  return code;
}

export const create: DockerCommand = {
  use: 'create IMAGE [COMMAND] [ARG...]',
  short: 'Create a container without starting it',
  arity: [1],
  passesArguments: true,
  flags: createFlags,
  async action(context) {
    const container = await createFromFlags(context);
    context.io.stdout(`${container.status.id}\n`);
  },
};

export const run: DockerCommand = {
  ...create,
  use: 'run IMAGE [COMMAND] [ARG...]',
  short: 'Create and start a container',
  flags: [
    ...createFlags,
    bool('detach', 'Run in the background and print the container ID', { short: 'd' }),
    detachKeysFlag,
  ],
  async action(context) {
    const { io, flags, podman } = context;
    try {
      const detachKeys = detachKeysOf(context);
      const container = await createFromFlags(context);
      if (!flags.bool('detach')) return await runInForeground(context, container, detachKeys);
      io.stdout(`${container.status.id}\n`);
      await startContainer(context, container);
      return 0;
    } catch (error) {
      io.signal?.throwIfAborted();
      const message = errorText(error, podman);
      io.stderr(podman ? message : `docker: ${message}`);
      if (!message.includes('OCI runtime')) return ExitCode.DaemonError;
      return /no such file|not found/i.test(message) ? ExitCode.NotFound : ExitCode.CannotExecute;
    }
  },
};

async function startDetached(context: Context, name: string): Promise<void> {
  await startContainer(context, await context.daemon.call('container', name));
  context.io.stdout(`${name}\n`);
}

export const start: DockerCommand = {
  use: 'start CONTAINER...',
  short: 'Start stopped containers',
  arity: [1],
  flags: [bool('attach', "Attach to the container's output", { short: 'a' }), interactiveFlag, detachKeysFlag],
  async action(context) {
    const { flags, args, daemon } = context;
    if (!flags.bool('attach') && !flags.bool('interactive')) {
      return forEach(context, args, (name) => startDetached(context, name));
    }
    if (args.length > 1) throw new Error('you cannot start and attach multiple containers at once');
    const container = await daemon.call('container', args[0] ?? '');
    return runInForeground(context, container, detachKeysOf(context));
  },
};

export const restart: DockerCommand = {
  use: 'restart CONTAINER...',
  short: 'Restart containers',
  arity: [1],
  flags: stopFlags,
  action: (context) =>
    forEach(context, context.args, async (name) => {
      const container = await context.daemon.call('container', name);
      if (container.options.autoRemove) {
        throw new Error(`${name} was started with --rm, so it cannot be restarted here`);
      }
      await context.daemon.call('stop', name, stopTimeout(context));
      await startDetached(context, name);
    }),
};

export const exec: DockerCommand = {
  use: 'exec CONTAINER COMMAND [ARG...]',
  short: 'Run a command in a running container',
  arity: [2],
  passesArguments: true,
  flags: processFlags,
  async action(context) {
    const { io, daemon } = context;
    const [name = '', ...command] = context.args;
    const options = await processOptions(context);
    const process = await daemon.open('exec', name, { ...options, command });
    const code = await relay(io, process, { stdin: options.stdin ? io.stdin : undefined, tty: options.tty });
    if (code !== 0) await hintAtEgress(context, name);
    return code;
  },
};
