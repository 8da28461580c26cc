// The terminal's side of bind mounts: it checks their sources, and serves its files to the daemon's node.

import { type ContainerOptions, type ContainerRecord, isTerminalMount, type MountOptions } from '../dockerd/api.ts';
import { cleanPath, isWithin, joinPath } from '../files/path.ts';
import { namingFile } from '../files/shell-files.ts';
import { serveStream } from '../machine/file-server/server.ts';
import { TreeVolume } from '../machine/file-server/tree-volume.ts';
import { type Context, DaemonClient, DaemonError } from './client.ts';

const timeZoneFiles = /^\/(etc\/(localtime|timezone)$|usr\/share\/zoneinfo\b)/;
const hostPaths: [RegExp, string][] = [
  [/\/(docker|podman|containerd)\.sock$/, 'the engine here has no API socket, so containers cannot control it'],
  [/^\/(proc|sys|dev|lib\/modules|var\/lib\/docker)(\/|$)/, 'the terminal has no kernel or devices of its own'],
];

/** Creates a missing source as a directory, as Docker does, and returns the mounts for the daemon. */
export async function prepareMounts({ io }: Context, { mounts = [], args }: ContainerOptions): Promise<MountOptions[]> {
  const prepared: MountOptions[] = [];
  for (const mount of mounts) {
    const { type, source = '' } = mount;
    const invalid = (reason: string) => new DaemonError(`invalid mount config for type "bind": ${reason}`);
    const reason = type === 'bind' && !io.node && hostPaths.find(([pattern]) => pattern.test(source))?.[1];
    if (reason) throw invalid(`cannot mount ${source}: ${reason}`);
    if (type === 'bind' && !(await io.files.stat(source))) {
      if (timeZoneFiles.test(source)) {
        io.stderr(`WARNING: ${source} does not exist here, and is not mounted. Containers use UTC.\n`);
        continue;
      }
      if (mount.mustExist) throw invalid(`bind source path does not exist: ${source}`);
      await createSource(io, source);
    }
    const isDirectory = (path: string) => type === 'bind' && io.files.tree?.lstat(path)?.type === 'directory';
    // Packages have many files that are rarely edited, so an installation and node_modules are cached.
    const cached = /^npm (install|i|ci)( |$)/.test(args?.join(' ') ?? '') && isDirectory(source);
    prepared.push({ ...mount, cached, onNode: type === 'bind' && Boolean(io.node) });
    const modules = { source: `${source}/node_modules`, target: joinPath(mount.target, 'node_modules') };
    const isCovered = cached || mounts.some(({ target }) => isWithin(cleanPath(target), modules.target));
    if (!isCovered && isDirectory(modules.source)) prepared.push({ ...mount, ...modules, cached: true });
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
  const connection = await new DaemonClient({ ...io, signal: undefined }).stream('mount', [status.id, key]);
  const volume = new TreeVolume(io.files.tree, source, user, () => io.clock.now());
  // A cached mount syncs after every write, only to report ENOSPC at once.
  if (options.mounts?.[Number(key)]?.cached) volume.sync = async () => {};
  serveStream(volume, connection).then(volume.close, volume.close);
}

export async function serveBindMounts(context: Context, container: ContainerRecord): Promise<void> {
  for (const [index, mount] of (container.options.mounts ?? []).entries()) {
    const { source = '' } = mount;
    if (!isTerminalMount(mount) || !context.io.files.tree) continue;
    if (!context.io.files.tree.stat(source)) await createSource(context.io, source);
    if (mount.cached && context.io.files.tree.lstat(source)?.type !== 'directory')
      throw new Error(`${source} is no longer a directory`);
    await serveFiles(context, container, String(index), source);
  }
}
