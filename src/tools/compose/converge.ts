// Creates what a project lacks, and recreates the containers whose configuration or image has changed.

import { fnv1a64 } from '../../base/lib/encoding/checksum.ts';
import { type ContainerOptions, type ContainerRecord, isActive } from '../../nodes/dockerd/api.ts';
import { assignments, type Context, getImage } from '../docker/client.ts';
import { warnAboutPlatform } from '../docker/commands/platform.ts';
import { createContainer } from '../docker/lifecycle.ts';
import { addImageVolumes, containerOptions } from './container-options.ts';
import { isRequested } from './context.ts';
import { ensureImages } from './images.ts';
import { label, labelOf, replicasOf, serviceOf } from './labels.ts';
import { removeAll, stopAll } from './lifecycle.ts';
import { linksOf } from './links.ts';
import { checkContainerNames } from './loader/consistency.ts';
import type { Project } from './loader/load.ts';
import { restartedWith } from './loader/references.ts';
import type { Service } from './loader/schema.ts';
import { progress, warn } from './output.ts';
import { containersOf } from './project.ts';
import { ensureResources } from './resources.ts';

/** The arguments of the daemon's `remove` call. */
const force = true;
const withVolumes = true;

const numberOf = (container: ContainerRecord) => Number(labelOf(container, 'container-number'));

/** An orphan is a container of a service that the files no longer have. */
async function handleOrphans(context: Context, project: Project): Promise<void> {
  const all = await containersOf(context, project.model.name);
  const orphans = all.filter((container) => !project.declared.includes(serviceOf(container)));
  if (context.flags.bool('remove-orphans')) {
    await removeAll(context, { project, containers: orphans });
  } else if (orphans.length > 0) {
    const names = orphans.map(({ name }) => name).join(' ');
    warn(context, `Found orphan containers ([${names}]). --remove-orphans removes them.`);
  }
}

/** Provides the images, networks and volumes of services, and removes or reports orphans. */
export async function prepare(context: Context, project: Project, keys: string[]): Promise<void> {
  checkContainerNames(project.model, keys);
  for (const key of keys) warnAboutPlatform(context, project.model.services[key]!.platform);
  await ensureImages(context, project.model, keys);
  await ensureResources(context, project.model, keys, 'networks');
  await ensureResources(context, project.model, keys, 'volumes');
  await handleOrphans(context, project);
}

/** Changes `options` to mount the anonymous volumes of the container that it replaces. */
async function inheritVolumes(context: Context, old: ContainerRecord, options: ContainerOptions): Promise<void> {
  const oldVolumes = old.options.mounts?.filter(({ anonymous }) => anonymous) ?? [];
  for (const mount of options.mounts ?? []) {
    if (mount.type !== 'volume' || mount.source) continue;
    const source = oldVolumes.find(({ target }) => target === mount.target)?.source;
    if (source) mount.source = source;
    mount.anonymous = true;
  }
  if (oldVolumes.length === 0) return;

  // A failed creation deletes its unused anonymous volumes, so it is tried while the old
  // container still holds them. For an empty name, the daemon generates one.
  const name = options.name === old.name ? '' : options.name;
  const trial = await createContainer(context, { ...options, name });
  await context.daemon.call('remove', trial.status.id, force, withVolumes);
}

/** Covers the service's own labels, but not those that Compose adds. */
function configHash(imageId: string, options: ContainerOptions, { labels }: Service): string {
  return fnv1a64(JSON.stringify([imageId, { ...options, labels }])).toString(16);
}

/** Stops the containers that must restart because `key` is recreated. They are converged, and started, after it. */
async function stopDependents(context: Context, project: Project, key: string, keys: string[]): Promise<void> {
  const dependents = restartedWith(project.model.services, [key]).filter((each) => keys.includes(each));
  const all = await containersOf(context, project.model.name);
  const containers = dependents.flatMap((each) => replicasOf(all, each)).filter(isActive);
  await stopAll(context, { project, containers });
}

async function convergeReplica(
  context: Context,
  project: Project,
  key: string,
  number: number,
  old: ContainerRecord | undefined,
): Promise<ContainerRecord> {
  const options = containerOptions(project, key, number);
  options.links = await linksOf(context, project.model, key, number);
  const image = await getImage(context, options.image);
  addImageVolumes(options, image.document.config);
  const hash = configHash(image.id, options, project.model.services[key]!);

  if (old) {
    const isForced = context.flags.bool('force-recreate') && isRequested(context, key);
    if (!isForced && labelOf(old, 'config-hash') === hash) {
      if (isActive(old)) progress(context, `Container ${old.name}`, 'Running');
      return old;
    }
    await inheritVolumes(context, old, options);
    await stopAll(context, { project, containers: [old] });
    await context.daemon.call('remove', old.status.id, force);
  }

  options.labels = { ...options.labels, [label('config-hash')]: hash };
  const container = await createContainer(context, options);
  progress(context, `Container ${options.name}`, old ? 'Recreated' : 'Created');
  return container;
}

function desiredReplicas({ flags }: Context, key: string, service: Service): number {
  const fromFlags = assignments(flags.list('scale'));
  const count = Number(fromFlags[key] ?? service.deploy?.replicas ?? service.scale ?? 1);
  if (count > 1 && service.container_name) {
    throw new Error(`cannot scale "${key}": its container_name must be unique`);
  }
  return count;
}

/** Resolves with the containers of the services, without starting any. */
export async function converge(context: Context, project: Project, keys: string[]): Promise<ContainerRecord[]> {
  const { model } = project;
  const containers: ContainerRecord[] = [];
  for (const key of keys) {
    const count = desiredReplicas(context, key, model.services[key]!);
    const existing = replicasOf(await containersOf(context, model.name), key);
    const surplus = existing.filter((container) => numberOf(container) > count);
    await removeAll(context, { project, containers: surplus });

    for (let number = 1; number <= count; number++) {
      const old = existing.find((container) => numberOf(container) === number);
      const container = await convergeReplica(context, project, key, number, old);
      if (old && container !== old) await stopDependents(context, project, key, keys);
      containers.push(container);
    }
  }
  return containers;
}
