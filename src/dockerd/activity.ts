// What a container is doing, which explains why a connection to it was refused.

import type { Container } from '../cri/v86/containers/containers.ts';
import { readListeners } from '../cri/v86/containers/inspect.ts';
import type { Agent } from '../machine/agent.ts';
import type { Activity } from './api.ts';

export async function activityOf(agent: Agent, container: Container): Promise<Activity> {
  const isBusy = container.status.state === 'running' && (await container.clock?.isBusy()) === true;
  const listeners = (await readListeners(agent, container)) ?? [];
  return { listeners, isBusy };
}
