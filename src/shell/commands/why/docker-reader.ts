// The terminal's Docker daemon, files and Compose projects, as `why` reads them.

import { timeoutSignal } from '../../../base/env/clock.ts';
import { dirname, joinPath } from '../../../base/files/path.ts';
import type { ShellFiles } from '../../../base/files/shell-files.ts';
import { abortable } from '../../../base/lib/async/abortable.ts';
import { instantOf } from '../../../base/lib/async/date-steps.ts';
import { attempt } from '../../../base/lib/errors.ts';
import type { ComposeService, DockerReader } from '../../../explain/docker/reader.ts';
import { rules } from '../../../explain/rules/registry.ts';
import { type ContainerRecord, type DockerdCalls, isTerminalMount } from '../../../nodes/dockerd/api.ts';
import { containerOptions } from '../../../tools/compose/container-options.ts';
import { labelOf, serviceOf } from '../../../tools/compose/labels.ts';
import { defaultFiles } from '../../../tools/compose/loader/default-files.ts';
import { loadProject, type Project } from '../../../tools/compose/loader/load.ts';
import { DaemonClient } from '../../../tools/docker/client.ts';
import type { CommandContext } from '../../command.ts';
import { filesIn } from '../../filesystem.ts';
import { mayHaveContainers } from '../curl/node-network.ts';

/** A frozen node never responds. */
const callTimeoutMs = 15_000;
const maxListedFiles = 2000;
const maxSearchedFolders = 30;
const unlistedDirectory = /(?:^|\/)(?:node_modules\/[^/]+|site-packages\/[^/]+|\.git|__pycache__)$/;
const envFileName = /^\.env|\.env$/;

/** Where to find a project. By default, as `docker compose` does in the working directory. */
export interface ProjectLocation {
  files?: string[];
  name?: string;
}

export interface LiveDockerReader extends DockerReader {
  /** Empty if there is no valid Compose file. */
  services(location?: ProjectLocation): Promise<ComposeService[]>;
  /** Those of the projects in the working directory's subdirectories. */
  servicesBelow(): Promise<ComposeService[]>;
}

/** The paths below a directory, without the contents of packages. Undefined if there are too many, or for a file. */
async function listFiles(files: ShellFiles, root: string): Promise<string[] | undefined> {
  const paths: string[] = [];
  const directories = [''];
  for (const directory of directories) {
    const names = await files.list(joinPath(root, directory));
    if (!names || paths.length + names.length > maxListedFiles) return undefined;
    for (const name of names) {
      const path = directory + name.replace(/\/$/, '');
      paths.push(path);
      const isSkipped = unlistedDirectory.test(joinPath(root, path));
      if (name.endsWith('/') && !isSkipped) directories.push(`${path}/`);
    }
  }
  return paths;
}

async function lastEdit(files: ShellFiles, project: Project): Promise<number> {
  const folder = dirname(project.files[0] ?? '/');
  const envFiles = ((await files.list(folder)) ?? []).filter((name) => envFileName.test(name));
  const paths = [...project.allFiles, ...envFiles.map((name) => joinPath(folder, name))];
  const stats = await Promise.all(paths.map((path) => files.stat(path)));
  return Math.max(...stats.map((each) => each?.mtime ?? 0));
}

async function loadServices({ state, io }: CommandContext, { files = [], name = '' }: ProjectLocation) {
  const shellFiles = filesIn(state, io.files);
  const project = await loadProject({
    read: (path) => shellFiles.read(path),
    warn() {},
    cwd: state.folder,
    environment: { PWD: state.folder, ...state.environment() },
    files,
    name,
    envFiles: [],
    profiles: ['*'],
    services: [],
  });
  const modifiedAt = await lastEdit(shellFiles, project);
  return Object.entries(project.model.services).map(
    ([key, service]): ComposeService => ({
      project: project.model.name,
      name: key,
      files: project.files,
      modifiedAt,
      dependsOn: service.depends_on ?? {},
      buildContext: service.build?.context,
      options: containerOptions(project, key, 1),
    }),
  );
}

/** Undefined if this terminal has no daemon that responds. It does not start one that has never been used. */
export async function liveDockerReader(run: CommandContext): Promise<LiveDockerReader | undefined> {
  const { io, state } = run;
  const daemon = mayHaveContainers(io) ? attempt(() => new DaemonClient({ ...io, signal: run.signal })) : undefined;
  if (!daemon) return undefined;
  const files = filesIn(state, io.files);

  const results = new Map<string, Promise<unknown>>();
  function once<T>(key: unknown[], read: () => Promise<T>): Promise<Awaited<T> | undefined> {
    const text = JSON.stringify(key);
    if (!results.has(text))
      results.set(
        text,
        read().catch(() => undefined),
      );
    return results.get(text) as Promise<Awaited<T> | undefined>;
  }
  const call = <Name extends keyof DockerdCalls>(name: Name, ...args: Parameters<DockerdCalls[Name]>) =>
    once([name, args], () => {
      const { signal, cancel } = timeoutSignal(io.clock, callTimeoutMs);
      return abortable(daemon.call(name, ...args), signal).finally(cancel);
    });
  const services = async (location: ProjectLocation = {}) =>
    (await once(['services', location], () => loadServices(run, location))) ?? [];

  const [containers, removed = []] = await Promise.all([call('containers'), call('removedContainers')]);
  if (!containers) return undefined;
  const idOf = ({ status }: ContainerRecord) => status.id;
  return {
    rules,
    instant: instantOf(io.clock),
    containers,
    removed,
    services,
    async servicesBelow() {
      const folders = ((await files.list(state.folder)) ?? []).filter((name) => name.endsWith('/'));
      const found = folders.slice(0, maxSearchedFolders).map(async (name) => {
        const paths = await defaultFiles(joinPath(state.folder, name.slice(0, -1)), (path) => files.read(path));
        return paths.length > 0 ? services({ files: paths }) : [];
      });
      return (await Promise.all(found)).flat();
    },
    activity: async (container) =>
      container.status.state === 'running' ? call('activity', idOf(container)) : undefined,
    log: (container) => call('logTail', idOf(container)),
    inspect: (container) => call('inspection', idOf(container)),
    imageFiles: (container) => call('imageFiles', idOf(container)),
    connections: (container) => call('connections', idOf(container)),
    images: () => call('images'),
    findImage: (reference) => call('findImage', reference, reference.startsWith('localhost/')),
    volumes: () => call('volumes'),
    async mountFiles(mount) {
      const { type, source = '' } = mount;
      if (type === 'volume') return call('volumeFiles', source);
      return isTerminalMount(mount) ? once(['list', source], () => listFiles(files, source)) : undefined;
    },
    async readFile(path) {
      const content = await once(['read', path], () => files.read(path));
      return content && new TextDecoder().decode(content);
    },
    fileExists: async (path) => (await once(['stat', path], () => files.stat(path))) !== undefined,
    async serviceOf(container) {
      const name = labelOf(container, 'project');
      if (!name || labelOf(container, 'oneoff') === 'True') return undefined;
      const all = await services({ name, files: labelOf(container, 'project.config_files').split(',') });
      return all.find((each) => each.name === serviceOf(container));
    },
  };
}
