// The hints of curl, wget and the preview about a container that accepted no connection. `why` has the same findings.

import { type Instant, instantOf } from '../../base/lib/async/date-steps.ts';
import type { Cause } from '../../explain/causes/cause.ts';
import { describeCause } from '../../explain/causes/render.ts';
import { closedPort, notRunning } from '../../explain/docker/ports.ts';
import { mappingFault, unusedPortOwner } from '../../explain/docker/published-ports.ts';
import { joinSentences } from '../../explain/explanation.ts';
import { withoutCredentials } from '../../explain/masking/redact.ts';
import { variablesOf } from '../../explain/masking/settings.ts';
import type { Activity, ContainerRecord } from '../../nodes/dockerd/api.ts';
import { DaemonClient } from './client.ts';
import type { DockerIo } from './io.ts';

type Io = Pick<DockerIo, 'node' | 'cluster' | 'clock' | 'signal'>;

function hintOf(cause: Cause, containers: readonly ContainerRecord[]): string {
  const names = containers.map(({ name }) => name);
  const { text, fix } = withoutCredentials(describeCause(cause), containers.flatMap(variablesOf), names);
  return joinSentences(text, fix?.text, fix?.command);
}

/** `isPublished`: the connection was to a port of localhost, and not to the container's address. */
export function describeRefusal(
  container: ContainerRecord,
  activity: Activity,
  { port, isPublished }: { port: number; isPublished: boolean },
  now: Instant,
): string {
  if (container.status.state !== 'running') return hintOf(notRunning(container), [container]);
  const mapping = isPublished ? container.options.ports?.find((each) => each.container === port) : undefined;
  const closed = mapping ? mappingFault(container, activity, mapping, now) : closedPort(container, activity, port, now);
  return closed
    ? hintOf(closed, [container])
    : `The container ${container.name} has only just begun to listen on port ${port}. Try again.`;
}

export async function refusalHint(io: Io, id: string, port: number, isPublished: boolean): Promise<string> {
  const daemon = new DaemonClient(io);
  const [container, activity] = await Promise.all([daemon.call('container', id), daemon.call('activity', id)]);
  return describeRefusal(container, activity, { port, isPublished }, instantOf(io.clock));
}

/** Names the container that has to do with a port of localhost that nothing serves, if there is one. */
export async function unusedPortHint(io: Io, port: number): Promise<string | undefined> {
  const daemon = new DaemonClient(io);
  const [containers, removed] = await Promise.all([daemon.call('containers'), daemon.call('removedContainers')]);
  const activity = async ({ status }: ContainerRecord) =>
    status.state === 'running' ? daemon.call('activity', status.id) : undefined;
  const owner = await unusedPortOwner({ containers, removed, activity, instant: instantOf(io.clock) }, port);
  return owner && hintOf(owner.cause, containers);
}
