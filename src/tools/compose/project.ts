// Finds the project that a command line refers to, and its containers.

import { type ContainerRecord, isActive } from '../../nodes/dockerd/api.ts';
import type { Context } from '../docker/client.ts';
import type { ComposeContext } from './context.ts';
import { labelOf, replicasOf, serviceOf } from './labels.ts';
import { loadProject, type Project } from './loader/load.ts';
import { placeText, warn } from './output.ts';

/** The containers that a command acts on. */
export interface Group {
  /** Undefined if there is no valid Compose file. */
  project: Project | undefined;
  containers: ContainerRecord[];
}

export interface FoundGroup extends Group {
  projectName: string;
  /** Every container of the project, including orphans and one-off containers. */
  all: ContainerRecord[];
}

export function openProject(
  context: ComposeContext,
  services = context.args,
  { readsAllEnvFiles = false } = {},
): Promise<Project> {
  const { io, globals } = context;
  return loadProject({
    read: (path) => io.files.read(path),
    warn: (problem) => warn(context, placeText(problem) + problem.message),
    cwd: io.cwd,
    environment: { PWD: io.cwd, ...io.environment() },
    files: globals.list('file'),
    envFiles: globals.list('env-file'),
    name: globals.string('project-name'),
    profiles: globals.list('profile'),
    services,
    readsAllEnvFiles,
  });
}

export async function containersOf({ daemon }: Context, projectName: string): Promise<ContainerRecord[]> {
  const containers = await daemon.call('containers');
  return containers
    .filter((container) => labelOf(container, 'project') === projectName)
    .sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
}

/** The containers of the named services, or of all enabled ones. With a project name, no valid file is needed. */
export async function findContainers(context: ComposeContext, services = context.args): Promise<FoundGroup> {
  const givenName = context.globals.string('project-name') || context.io.variable('COMPOSE_PROJECT_NAME');
  const project = await openProject(context, services).catch((error) => {
    if (givenName && context.globals.list('file').length === 0) return undefined;
    throw error;
  });
  const projectName = project?.model.name ?? givenName ?? '';
  const all = await containersOf(context, projectName);

  const enabled = project?.selected ?? all.map(serviceOf);
  const keys = new Set(services.length > 0 ? services : enabled);
  const containers = [...keys].sort().flatMap((key) => replicasOf(all, key));
  return { projectName, project, all, containers };
}

/** The replica that --index names, or else the first one that is running. */
export async function runningReplica(context: ComposeContext, key: string): Promise<ContainerRecord> {
  const index = context.flags.int('index');
  const { containers } = await findContainers(context, [key]);
  for (const container of containers.filter(isActive)) {
    if (!index || labelOf(container, 'container-number') === String(index)) return container;
  }
  const replica = index ? ` container #${index}` : '';
  throw new Error(`service "${key}" is not running${replica}`);
}
