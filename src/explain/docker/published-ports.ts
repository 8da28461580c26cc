// Checks the mappings from ports of localhost to containers' ports. curl's hints use it too, so it reads no logs.

import { elapsedSince, type Instant } from '../../base/lib/async/date-steps.ts';
import type { Activity, ContainerRecord, PublishedPort } from '../../nodes/dockerd/api.ts';
import type { Cause } from '../causes/cause.ts';
import { causedBy } from '../causes/cause.ts';
import { locatedAt } from '../observation.ts';
import { dockerCauses } from './container-causes.ts';
import { dockerNetworkCauses } from './network-causes.ts';
import { closedPort, listensOn, notRunning, openPorts, socketsOf } from './ports.ts';
import type { DockerReader } from './reader.ts';
import {
  exposedPorts,
  inspected,
  isComposed,
  isRunning,
  networksField,
  networksOf,
  portsField,
  removedItself,
  shownIn,
} from './records.ts';

/** For this long, a container that exited and removed itself explains why its port is closed. */
const recentlyRemovedMs = 600_000;

/** Why a published port of a running container leads to no server; undefined if it leads to one. */
export function mappingFault(
  container: ContainerRecord,
  activity: Activity,
  { host, container: port }: PublishedPort,
  now: Instant,
): Cause | undefined {
  const closed = closedPort(container, activity, port, now);
  if (!closed) return undefined;
  const open = openPorts(activity);
  if (!open[0] || listensOn(activity, port))
    return { ...closed, evidence: [...closed.evidence, portsField(container)] };
  const details = { ...shownIn(container, portsField(container)), host, port, open: open[0] };
  const { mappingReversed, mappingToClosedPort } = dockerNetworkCauses;
  return causedBy(closed, open.includes(host) ? mappingReversed(details) : mappingToClosedPort(details));
}

const dockerOption =
  /^(?:-p|--publish) \d+:\d+|^(?:-e|--env) \w+=|^(?:-v|--volume) \S+:\/|^--(?:name|network|rm)\b|^-(?:d|it)$/;

/** Options of `docker run` that were written after the image. */
export function misplacedOptions(_: unknown, container: ContainerRecord): Cause | undefined {
  const { args = [], image, entrypoint } = container.options;
  const line = args.join(' ');
  if (isComposed(container) || entrypoint || !dockerOption.test(line)) return undefined;
  // A program may have options of the same name, but rarely with such values.
  const hasDockerValue = /^\S+ (?:\d+:\d+|[A-Z][A-Z\d_]*=|\S+:\/\w)/.test(line);
  const wasRejected = container.status.reason === 'StartError' || container.status.exitCode === 127;
  if (!hasDockerValue && !wasRejected) return undefined;
  return dockerCauses.optionAfterImage({ ...locatedAt(inspected(container, 'Config.Cmd', args)), args, image });
}

/** For a running container that does not publish this port of localhost, but has to do with it. */
function notPublished(container: ContainerRecord, activity: Activity, port: number, now: Instant): Cause | undefined {
  const sockets = socketsOf(container, activity);
  const isListening = listensOn(activity, port);
  if (networksOf(container).includes('host')) {
    return isListening
      ? dockerNetworkCauses.portOnHostNetwork(locatedAt(networksField(container), sockets))
      : undefined;
  }
  const details = { ...shownIn(container, portsField(container), sockets), port };
  const mapping = container.options.ports?.find((each) => each.container === port);
  if (mapping) {
    const because = mappingFault(container, activity, mapping, now);
    return dockerNetworkCauses.portPublishedAsOther({ ...details, host: mapping.host, because });
  }
  if (!isListening && !exposedPorts(container).includes(port)) return undefined;
  return dockerNetworkCauses.portUnpublished({ ...details, isListening });
}

/** The most recently started container that has to do with a port of localhost that nothing serves. */
export async function unusedPortOwner(
  reader: Pick<DockerReader, 'containers' | 'removed' | 'activity' | 'instant'>,
  port: number,
): Promise<{ container: ContainerRecord; cause: Cause } | undefined> {
  async function causeIn(container: ContainerRecord): Promise<Cause | undefined> {
    const { ports = [], args = [] } = container.options;
    if (ports.some(({ host }) => host === port)) return isRunning(container) ? undefined : notRunning(container);
    const misplaced = args.some((each) => each.startsWith(`${port}:`)) && misplacedOptions(reader, container);
    if (misplaced) return misplaced;
    const activity = await reader.activity(container);
    return activity && notPublished(container, activity, port, reader.instant);
  }

  const crashed = reader.removed.filter(
    (each) => removedItself(each) && elapsedSince(each.removedAt ?? 0, reader.instant) < recentlyRemovedMs,
  );
  const lastUse = ({ status }: ContainerRecord) => Math.max(status.createdAt, status.startedAt);
  for (const container of [...reader.containers, ...crashed].sort((a, b) => lastUse(b) - lastUse(a))) {
    const cause = await causeIn(container);
    if (cause) return { container, cause };
  }
  return undefined;
}
