// Starts containers in the order of their dependencies, and stops them in reverse.

import { parseDuration } from '../api/time.ts';
import type { Context } from '../docker/client.ts';
import { startContainer } from '../docker/lifecycle.ts';
import { type ContainerRecord, isActive } from '../dockerd/api.ts';
import { sleep } from '../lib/async/clock.ts';
import type { Project } from './loader/load.ts';
import { withDependencies } from './loader/normalize.ts';
import { containersOf, labelOf, ofService, progress, warn } from './project.ts';

/** `project` is undefined if there is no Compose file. */
type Group = { project: Project | undefined; containers: ContainerRecord[] };

export const completion = 'service_completed_successfully';
export const pollDelay = ({ io }: Context) => sleep(io.clock, 250, io.signal);

/** Rejects if the condition can no longer be met. "ready" means healthy, or running if there is no health check. */
export async function waitFor(context: Context, { name, status: { id } }: ContainerRecord, condition: string) {
  for (progress(context, `Container ${name}`, 'Waiting'); ; await pollDelay(context)) {
    const { status, health, restarting } = await context.daemon.call('container', id);
    const hasEnded = status.state === 'exited' && !restarting;
    if (hasEnded && condition === completion && status.exitCode === 0) break;
    if (hasEnded) throw new Error(`container ${name} exited (${status.exitCode})`);
    if (condition === completion || status.state !== 'running') continue;
    if (health?.status === 'unhealthy') throw new Error(`container ${name} is unhealthy`);
    if (!health && condition !== 'ready') throw new Error(`container ${name} has no healthcheck configured`);
    if (health?.status !== 'starting') break;
  }
  progress(context, `Container ${name}`, condition === completion ? 'Exited' : 'Healthy');
}

export async function waitForDependencies(context: Context, { model }: Project, key: string): Promise<void> {
  const all = context.flags.bool('no-deps') ? [] : await containersOf(context, model.name);
  for (const [other, { condition = '', required }] of Object.entries(model.services[key]?.depends_on ?? {})) {
    for (const container of condition === 'service_started' ? [] : ofService(all, other)) {
      await waitFor(context, container, condition).catch(({ message }) => {
        if (required) throw new Error(`dependency failed to start: ${message}`);
        warn(context, `optional dependency "${other}" failed to start: ${message}`);
      });
    }
  }
}

function servicesInOrder({ project, containers }: Group): string[] {
  const keys = containers.map((each) => labelOf(each, 'service'));
  return withDependencies(project?.model.services ?? {}, keys);
}

export async function startAll(context: Context, group: Group, onStart?: (container: ContainerRecord) => void) {
  for (const key of servicesInOrder(group)) {
    const stopped = ofService(group.containers, key).filter((each) => !isActive(each));
    if (group.project && stopped.length > 0) await waitForDependencies(context, group.project, key);
    for (const container of stopped) {
      await startContainer(context, container);
      progress(context, `Container ${container.name}`, 'Started');
      onStart?.(container);
    }
  }
}

/** Services that do not depend on each other stop at the same time. */
export async function stopAll(context: Context, group: Group): Promise<void> {
  const { daemon, flags } = context;
  const services = group.project?.model.services ?? {};
  const stops = new Map<string, Promise<unknown>>();
  for (const key of servicesInOrder(group).reverse()) {
    const period = Math.ceil(parseDuration(services[key]?.stop_grace_period ?? '10s')! / 1000);
    const dependents = [...stops].map(([other, done]) => services[other]?.depends_on?.[key] && done);
    const stop = async ({ name, status }: ContainerRecord) => {
      await Promise.all(dependents);
      await daemon.call('stop', status.id, flags.changed('timeout') ? flags.int('timeout') : period);
      progress(context, `Container ${name}`, 'Stopped');
    };
    stops.set(key, Promise.all(group.containers.filter((each) => labelOf(each, 'service') === key).map(stop)));
  }
  await Promise.all(stops.values());
}

export async function removeAll(context: Context, group: Group): Promise<void> {
  await stopAll(context, group);
  for (const { name, status, options } of group.containers) {
    if (!options.autoRemove) await context.daemon.call('remove', status.id, true, context.flags.bool('volumes'));
    progress(context, `Container ${name}`, 'Removed');
  }
}
