// Waits until containers meet the conditions of `depends_on` and `up --wait`.

import { sleep } from '../../base/lib/async/clock.ts';
import { messageOf } from '../../base/lib/errors.ts';
import type { ContainerRecord } from '../../nodes/dockerd/api.ts';
import type { Context } from '../docker/client.ts';
import { replicasOf } from './labels.ts';
import type { Project } from './loader/load.ts';
import { progress, warn } from './output.ts';
import { containersOf } from './project.ts';

export const Condition = {
  Started: 'service_started',
  Completed: 'service_completed_successfully',
  /** Only for `up --wait`: healthy, or running if there is no health check. */
  Ready: 'ready',
} as const;

const pollMilliseconds = 250;

export const pollDelay = ({ io }: Context) => sleep(io.clock, pollMilliseconds, io.signal);

/** Throws if the condition can no longer be met. */
function meets({ name, status, health, restarting }: ContainerRecord, condition: string): boolean {
  if (status.state === 'exited' && !restarting) {
    if (condition === Condition.Completed && status.exitCode === 0) return true;
    throw new Error(`container ${name} exited (${status.exitCode})`);
  }
  if (condition === Condition.Completed || status.state !== 'running') return false;

  if (!health) {
    if (condition === Condition.Ready) return true;
    throw new Error(`container ${name} has no healthcheck configured`);
  }
  if (health.status === 'unhealthy') throw new Error(`container ${name} is unhealthy`);
  return health.status === 'healthy';
}

export async function waitFor(context: Context, container: ContainerRecord, condition: string): Promise<void> {
  const subject = `Container ${container.name}`;
  const inspect = () => context.daemon.call('container', container.status.id);

  progress(context, subject, 'Waiting');
  while (!meets(await inspect(), condition)) await pollDelay(context);
  progress(context, subject, condition === Condition.Completed ? 'Exited' : 'Healthy');
}

export async function waitForDependencies(context: Context, { model }: Project, key: string): Promise<void> {
  if (context.flags.bool('no-deps')) return;
  const all = await containersOf(context, model.name);
  const dependencies = model.services[key]?.depends_on ?? {};

  for (const [dependency, { condition = '', required }] of Object.entries(dependencies)) {
    if (condition === Condition.Started) continue;
    for (const container of replicasOf(all, dependency)) {
      try {
        await waitFor(context, container, condition);
      } catch (error) {
        if (required) throw new Error(`dependency failed to start: ${messageOf(error)}`);
        warn(context, `optional dependency "${dependency}" failed to start: ${messageOf(error)}`);
      }
    }
  }
}
