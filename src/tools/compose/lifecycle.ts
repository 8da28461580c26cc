// Starts containers in the order of their dependencies, and stops them in reverse.

import { parseDuration } from '../../base/lib/go-duration.ts';
import { type ContainerRecord, isActive } from '../../nodes/dockerd/api.ts';
import type { Context } from '../docker/client.ts';
import { startContainer } from '../docker/lifecycle.ts';
import { replicasOf, serviceOf } from './labels.ts';
import { withDependencies } from './loader/references.ts';
import type { Service } from './loader/schema.ts';
import { progress } from './output.ts';
import type { Group } from './project.ts';
import { waitForDependencies } from './wait.ts';

const defaultGracePeriod = '10s';

function servicesInOrder({ project, containers }: Group): string[] {
  return withDependencies(project?.model.services ?? {}, containers.map(serviceOf));
}

export async function startAll(
  context: Context,
  group: Group,
  onStart?: (container: ContainerRecord) => void,
): Promise<void> {
  for (const key of servicesInOrder(group)) {
    const stopped = replicasOf(group.containers, key).filter((container) => !isActive(container));
    if (stopped.length === 0) continue;

    if (group.project) await waitForDependencies(context, group.project, key);
    for (const container of stopped) {
      await startContainer(context, container);
      progress(context, `Container ${container.name}`, 'Started');
      onStart?.(container);
    }
  }
}

function graceSeconds({ flags }: Context, service: Service | undefined): number {
  if (flags.changed('timeout')) return flags.int('timeout');
  const milliseconds = parseDuration(service?.stop_grace_period ?? defaultGracePeriod)!;
  return Math.ceil(milliseconds / 1000);
}

/** Services that do not depend on each other stop at the same time. */
export async function stopAll(context: Context, group: Group): Promise<void> {
  const { daemon } = context;
  const services = group.project?.model.services ?? {};
  const stopsByService = new Map<string, Promise<unknown>>();

  for (const key of servicesInOrder(group).reverse()) {
    const dependents = [...stopsByService.keys()].filter((other) => services[other]?.depends_on?.[key]);
    const containers = group.containers.filter((container) => serviceOf(container) === key);
    const stops = containers.map(async ({ name, status }) => {
      await Promise.all(dependents.map((dependent) => stopsByService.get(dependent)));
      await daemon.call('stop', status.id, graceSeconds(context, services[key]));
      progress(context, `Container ${name}`, 'Stopped');
    });
    stopsByService.set(key, Promise.all(stops));
  }
  await Promise.all(stopsByService.values());
}

/** With --volumes, also removes the containers' anonymous volumes. */
export async function removeStopped(context: Context, containers: ContainerRecord[]): Promise<void> {
  const force = true;
  const withVolumes = context.flags.bool('volumes');
  for (const { name, status, options } of containers) {
    if (!options.autoRemove) await context.daemon.call('remove', status.id, force, withVolumes);
    progress(context, `Container ${name}`, 'Removed');
  }
}

export async function removeAll(context: Context, group: Group): Promise<void> {
  await stopAll(context, group);
  await removeStopped(context, group.containers);
}
