// Creates and starts containers, for `docker run` and Compose alike. Nothing here reads flags.

import { fullName } from '../../kubernetes/cri/image-reference.ts';
import { type ContainerOptions, type ContainerRecord, familiarName } from '../../nodes/dockerd/api.ts';
import { resourceWarnings } from '../../nodes/dockerd/resources.ts';
import { addStartHint, interpreterError, missingInterpreter } from '../../nodes/image-builder/hints.ts';
import { relayAttached } from './attach.ts';
import { prepareMounts, serveBindMounts } from './bind-mounts.ts';
import { type Context, DaemonClient, DaemonError, getImage } from './client.ts';
import { pullImage } from './commands/transfer.ts';
import { containerPort } from './container-ports.ts';

const interruptGraceSeconds = 1;

/** Pulls the image if it is missing. */
export async function createContainer(context: Context, options: ContainerOptions): Promise<ContainerRecord> {
  const { daemon, io, podman } = context;
  if (!(await daemon.call('findImage', options.image, podman))) {
    io.stderr(`Unable to find image '${familiarName(fullName(options.image))}' locally\n`);
    await pullImage(context, options.image, io.stderr);
  }
  const { id, matched } = await getImage(context, options.image);
  const mounts = await prepareMounts(context, options);
  const image = podman && matched ? matched : options.image;
  const container = await daemon.call('create', id, { ...options, mounts, image });
  for (const warning of resourceWarnings(options)) io.stderr(`WARNING: ${warning}\n`);
  return container;
}

/** Opens the published ports on the terminal's localhost until the container exits and is not restarted. */
function forwardPorts({ io }: Context, { status: { id }, options }: ContainerRecord): void {
  const ports = (options.ports ?? []).map(({ host, container }) => {
    const port = containerPort(io, id, container);
    io.ports?.set(host, port);
    return { host, port };
  });
  const close = () => {
    for (const { host, port } of ports) {
      if (io.ports?.get(host) === port) io.ports.delete(host);
    }
  };
  const untilFinalExit = true;
  if (ports.length > 0)
    new DaemonClient({ ...io, signal: undefined }).call('wait', id, untilFinalExit).then(close, close);
}

/** Runs `start`, and connects the container to the terminal for as long as it runs. */
async function launch<T>(context: Context, container: ContainerRecord, start: () => Promise<T>): Promise<T> {
  for (const { host } of container.options.ports ?? []) {
    const listener = context.io.ports?.get(host);
    if (listener && listener.kind !== 'container') {
      throw new DaemonError(`listen tcp4 0.0.0.0:${host}: bind: address already in use`);
    }
  }
  await serveBindMounts(context, container);
  const result = await start().catch(addStartHint);
  forwardPorts(context, container);
  return result;
}

export async function startContainer(context: Context, container: ContainerRecord): Promise<void> {
  await launch(context, container, () => context.daemon.call('start', container.status.id));
}

/** Starts a container in the foreground, and resolves with its exit code, or with 0 if the user detaches. */
export async function startAttached(
  context: Context,
  container: ContainerRecord,
  stdin: boolean,
  detachKeys?: number[],
): Promise<number> {
  const { daemon, io } = context;
  const { options, status } = container;
  try {
    const process = await launch(context, container, () => daemon.open('startAttached', status.id));
    let firstOutput: string | undefined;
    const watched = (write: Context['io']['stdout']) => (data: string | Uint8Array) => {
      firstOutput ??= typeof data === 'string' ? data : new TextDecoder().decode(data);
      return write(data);
    };
    const outputs = { stdout: watched(io.stdout), stderr: watched(io.stderr) };
    const code = await relayAttached({ ...io, ...outputs }, process, { stdin, tty: options.tty, detachKeys });
    if (code === undefined) return 0;
    if (code !== 0 && interpreterError.test(firstOutput ?? '')) io.hint?.(missingInterpreter);
    await daemon.call('wait', status.id).catch(() => {}); // already removed
    return code;
  } catch (error) {
    // Ctrl-C returns to the prompt at once, so a process that ignores the signal must not stay behind.
    new DaemonClient({ ...io, signal: undefined }).call('stop', status.id, interruptGraceSeconds).catch(() => {});
    throw error;
  }
}
