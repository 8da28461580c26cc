// Why a request to a container, or to a port of localhost that no container serves, failed.

import type { ContainerRecord } from '../../nodes/dockerd/api.ts';
import type { Cause } from '../causes/cause.ts';
import { causeIn, withFindings } from '../causes/ranking.ts';
import { code, joinSentences } from '../explanation.ts';
import type { Observation } from '../observation.ts';
import { isClientError, withLogs } from '../request/logged.ts';
import type { Analysis, Exchange } from '../request/model.ts';
import type { PathContainer } from '../request/path.ts';
import { linesDuring, logDuring, quoteError } from '../request/request-log.ts';
import { changesSinceItWorked } from './changes.ts';
import { peersOf, recentDialFault } from './connections.ts';
import { explainDockerContainer, followCause, withOutdated } from './diagnose.ts';
import { closedPort, notRunning } from './ports.ts';
import { mappingFault, unusedPortOwner } from './published-ports.ts';
import type { DockerReader } from './reader.ts';
import { containerKey, isRunning, portsField } from './records.ts';
import { mountEvidence } from './running.ts';
import { dockerContainer } from './view.ts';
import { volumeForPath } from './volumes.ts';

const maxPathLength = 5;

/** For a diagnosis that involves one container. */
export const aboutContainer = (container: { name: string }, ...findings: Cause[]): Analysis => ({
  sentence: '',
  findings,
  about: containerKey(container),
  path: [containerKey(container)],
});

/** The container's own diagnosis, as the cause of a failed request or command. */
export async function asCause(
  reader: DockerReader,
  container: ContainerRecord,
  lead = '',
): Promise<Analysis & { isStuck: boolean }> {
  const { state, sentence, about, findings, ruledOut, observations } = await explainDockerContainer(reader, container);
  const key = containerKey(container);
  return {
    findings,
    ruledOut,
    observations,
    sentence: joinSentences(lead, `Container ${code(container.name)}: ${sentence}`),
    about: about ?? key,
    path: about ? [key, about] : [key],
    isStuck: state === 'stuck',
  };
}

/** For a container that should serve a port, but is not running. */
export async function explainStopped(
  reader: DockerReader,
  container: ContainerRecord,
  lead: string,
): Promise<Analysis> {
  const { isStuck, ...cause } = await asCause(reader, container, lead);
  if (isStuck || causeIn(cause)) return cause;
  return { ...cause, sentence: lead, findings: [notRunning(container), ...(cause.findings ?? [])] };
}

/** The container, those that it talks to, those that they talk to, and so on. */
async function pathFrom(reader: DockerReader, first: ContainerRecord): Promise<ContainerRecord[]> {
  const path = new Set([first]);
  for (const container of path) {
    for (const peer of await peersOf(reader, container)) {
      if (path.size < maxPathLength) path.add(peer);
    }
  }
  return [...path];
}

/** For a request that the container's server received. */
async function explainReceived(reader: DockerReader, first: ContainerRecord, exchange: Exchange): Promise<Analysis> {
  const path = await pathFrom(reader, first);
  const containers: PathContainer[] = [];
  const observations: Observation[] = path.flatMap((container) => changesSinceItWorked(reader, container));
  for (const container of path) {
    const view = dockerContainer(reader, container);
    const all = await reader.log(container);
    if (!all) continue;
    const log = logDuring(view.key, container.name, all, exchange);
    const role = container === first ? 'server' : 'dependency';
    containers.push({ view, role, log, lines: linesDuring(all, exchange) });
    if (container === first || quoteError([log])) observations.push(...(await mountEvidence(view)));
  }

  const received = { ...aboutContainer(first), observations, path: path.map(containerKey) };
  const logged = await withLogs(received, containers, exchange);
  // A client error does not come from a connection that the server failed to make.
  const suspects = isClientError(exchange) || causeIn(logged) ? [] : path;
  const faults = suspects.map(async (container) => {
    const fault = await recentDialFault(reader, container);
    return fault && { ...fault, subject: containerKey(container) };
  });
  const cause = withFindings(logged, ...(await Promise.all(faults)), await volumeForPath(reader, first));
  const own = await withOutdated(reader, first, cause);
  const followed = await followCause(reader, own, [first]);
  // A cause that continues with another container quotes that one's error, of which this one's is only an effect.
  const isContinued = causeIn(followed) !== causeIn(own);
  return isContinued ? { ...followed, sentence: `The container ${code(first.name)} received the request.` } : followed;
}

/** For a failed request to `port` of a container, through a published port or its address. */
export async function explainRequestTo(
  reader: DockerReader,
  container: ContainerRecord,
  port: number,
  exchange: Exchange,
): Promise<Analysis> {
  const activity = await reader.activity(container);
  const hasCrashed = (container.previousExit?.finishedAt ?? 0) >= exchange.time;
  if (!isRunning(container) || (hasCrashed && !exchange.response)) return explainStopped(reader, container, '');
  if (!activity) return explainReceived(reader, container, exchange);

  const mapping = container.options.ports?.find(
    (each) => each.host === exchange.target.port && each.container === port,
  );
  const closed = mapping
    ? mappingFault(container, activity, mapping, reader.instant)
    : closedPort(container, activity, port, reader.instant);
  if (closed && !exchange.response) {
    const { isStuck, ...own } = await asCause(reader, container);
    const isExplained = closed.relevance !== 'onPath' && !closed.transient;
    if (!isExplained) return withFindings(own, closed);
    const observations = changesSinceItWorked(reader, container);
    return withOutdated(reader, container, { ...aboutContainer(container, closed), observations });
  }

  const cause = await explainReceived(reader, container, exchange);
  const accepts = `The container ${container.name} is running, and listens on port ${port}.`;
  return { ...cause, ruledOut: [accepts] };
}

/** For a request that succeeded. It has findings if the container lacks the user's latest change. */
export function explainServed(reader: DockerReader, container: ContainerRecord): Promise<Analysis> {
  return withOutdated<Analysis>(reader, container, { sentence: '', path: [containerKey(container)] });
}

/** Undefined unless a container has to do with this port of localhost, which nothing serves. */
export async function explainUnusedPort(reader: DockerReader, port: number): Promise<Analysis | undefined> {
  const owner = await unusedPortOwner(reader, port);
  if (!owner) return undefined;
  const { container, cause } = owner;
  if (!container.options.ports?.some(({ host }) => host === port)) {
    const sentence = `Nothing serves port ${port} of localhost.`;
    return withOutdated(reader, container, { ...aboutContainer(container, cause), sentence });
  }
  const lead = `Port ${port} of localhost is closed while its container is not running.`;
  const stopped = await explainStopped(reader, container, lead);
  return { ...stopped, observations: [...(stopped.observations ?? []), portsField(container)] };
}
