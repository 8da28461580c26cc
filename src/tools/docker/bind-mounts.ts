// The terminal's side of bind mounts: it checks their sources, and serves its files to the daemon's node.

import { sleep } from '../../base/env/clock.ts';
import { cleanPath, isWithin, joinPath } from '../../base/files/path.ts';
import { namingFile } from '../../base/files/shell-files.ts';
import {
  type ContainerOptions,
  type ContainerRecord,
  isTerminalMount,
  type MountOptions,
} from '../../nodes/dockerd/api.ts';
import { serveStream } from '../../nodes/machine/file-server/server.ts';
import { TreeVolume } from '../../nodes/machine/file-server/tree-volume.ts';
import { type Context, DaemonClient, DaemonError } from './client.ts';

const timeZoneFiles = /^\/(etc\/(localtime|timezone)$|usr\/share\/zoneinfo\b)/;
const daemonSockets = /\/(docker|podman|containerd)\.sock$/;
const systemPaths = /^\/(proc|sys|dev|lib\/modules|var\/lib\/docker)(\/|$)/;
const retryMs = 1000;
const npmInstall = /^npm (install|i|ci)( |$)/;

const invalidMount = (reason: string) => new DaemonError(`invalid mount config for type "bind": ${reason}`);

function rejectHostPath(source: string): void {
  const refuse = (reason: string) => invalidMount(`cannot mount ${source}: ${reason}`);
  if (daemonSockets.test(source)) throw refuse('the engine here has no API socket, so containers cannot control it');
  if (systemPaths.test(source)) throw refuse('the terminal has no kernel or devices of its own');
}

/** Creates a missing source as a directory, as Docker does. Resolves with false if the mount is to be skipped. */
async function ensureSource(io: Context['io'], { source = '', mustExist }: MountOptions): Promise<boolean> {
  if (!io.node) rejectHostPath(source);
  if (await io.files.stat(source)) return true;

  if (timeZoneFiles.test(source)) {
    io.stderr(`WARNING: ${source} does not exist here, and is not mounted. Containers use UTC.\n`);
    return false;
  }
  if (mustExist) throw invalidMount(`bind source path does not exist: ${source}`);
  await createSource(io, source);
  return true;
}

/** Returns the mounts for the daemon. */
export async function prepareMounts(
  { io }: Context,
  { mounts = [], args = [] }: ContainerOptions,
): Promise<MountOptions[]> {
  const isDirectory = (path: string) => io.files.tree?.lstat(path)?.type === 'directory';
  const installsPackages = npmInstall.test(args.join(' '));

  const prepared: MountOptions[] = [];
  for (const mount of mounts) {
    const { type, source = '' } = mount;
    if (type !== 'bind') {
      prepared.push({ ...mount, cached: false, onNode: false });
      continue;
    }
    if (!(await ensureSource(io, mount))) continue;

    // Packages have many files that are rarely edited, so an installation and node_modules are cached.
    const cached = installsPackages && isDirectory(source);
    prepared.push({ ...mount, cached, onNode: Boolean(io.node) });
    if (cached) continue;

    const modules = { source: `${source}/node_modules`, target: joinPath(mount.target, 'node_modules') };
    const hasOwnMount = mounts.some(({ target }) => isWithin(cleanPath(target), modules.target));
    if (!hasOwnMount && isDirectory(modules.source)) prepared.push({ ...mount, ...modules, cached: true });
  }
  return prepared;
}

const createSource = ({ files }: Context['io'], source: string) =>
  files.mkdir(source, { recursive: true }).catch((error) => {
    throw namingFile(error, `error while creating mount source path '${source}'`);
  });

/** Serves `source` until the daemon hangs up, which it does at once if it has that mount already. */
export async function serveFiles({ io }: Context, container: ContainerRecord, key: string, source: string) {
  const { status, user, options } = container;
  if (!io.files.tree) return;
  const daemon = new DaemonClient({ ...io, signal: undefined });
  const connection = await daemon.stream('mount', [status.id, key]);
  const cached = options.mounts?.[Number(key)]?.cached;
  let isServing = true;
  const volume = new TreeVolume(io.files.tree, source, {
    owner: user,
    now: () => io.clock.now(),
    cached,
    // The call fails while the node is frozen. Until it arrives, the container sees the old files.
    async invalidate(invalidations) {
      const send = () =>
        daemon.call('invalidate', status.id, key, invalidations).then(
          () => true,
          () => false,
        );
      while (isServing && !(await send())) await sleep(io.clock, retryMs);
    },
  });
  // A cached mount syncs after every write, only to report ENOSPC at once.
  if (cached) volume.sync = async () => {};
  const close = () => {
    isServing = false;
    volume.close();
  };
  serveStream(volume, connection).then(close, close);
}

export async function serveBindMounts(context: Context, container: ContainerRecord): Promise<void> {
  for (const [index, mount] of (container.options.mounts ?? []).entries()) {
    const { source = '' } = mount;
    if (!isTerminalMount(mount) || !context.io.files.tree) continue;
    if (!context.io.files.tree.stat(source)) await createSource(context.io, source);
    if (mount.cached && context.io.files.tree.lstat(source)?.type !== 'directory') {
      throw new Error(`${source} is no longer a directory`);
    }
    await serveFiles(context, container, String(index), source);
  }
}
