// Diagnoses a running container: its published ports, its health check and the errors in its log.

import { elapsedSince } from '../../base/lib/async/date-steps.ts';
import { pluralize } from '../../base/lib/pluralize.ts';
import type { ContainerRecord } from '../../nodes/dockerd/api.ts';
import type { Cause } from '../causes/cause.ts';
import { causeIn, withFindings } from '../causes/ranking.ts';
import { dependencyError, isErrorLine, tellingError } from '../diagnose/containers/error-lines.ts';
import { currentError } from '../diagnose/containers/running.ts';
import { incidental, unconfirmed } from '../diagnose/containers/suspects.ts';
import { raisedAt } from '../diagnose/containers/traceback.ts';
import type { ContainerView } from '../diagnose/containers/view.ts';
import { containerEvidence } from '../evidence/container.ts';
import { evidenceWindowMs } from '../evidence/evidence.ts';
import { code, type Explanation, formatDuration, joinSentences } from '../explanation.ts';
import type { LogLine, Observation } from '../observation.ts';
import { explainHealth, healthyTooLate } from './health.ts';
import { socketsOf } from './ports.ts';
import { mappingFault } from './published-ports.ts';
import type { DockerReader } from './reader.ts';
import { networksField, portsField } from './records.ts';
import { dockerContainer } from './view.ts';

const lookupError = /resol(?:ve|ution)|getaddrinfo|unknown host/i;

/** Log lines of two containers that are this close may belong to one request. */
const sameTimeMs = 1500;

/** Its mounts, with a note on those that are empty. */
export async function mountEvidence(view: ContainerView): Promise<Observation[]> {
  return (await view.mounts()).map(({ field, files }) =>
    files?.length === 0 ? { ...field, value: `${field.value} (empty)` } : field,
  );
}

/** The first error that a container which it talks to logged at the same time. */
async function peerError(view: ContainerView, { time = Number.NaN }: LogLine) {
  for (const peer of await view.network.peers()) {
    const lines = ((await peer.log()) ?? []).filter((line) => Math.abs((line.time ?? 0) - time) <= sameTimeMs);
    const error = tellingError(lines.map(({ text }) => text));
    if (error) return `At that time, the container ${code(peer.key.name)} logged ${code(error)}.`;
  }
  return undefined;
}

/** The error that it has not recovered from. One that names no destination may be due to a recent connection. */
async function standingError(view: ContainerView, startedAt: number, log: readonly LogLine[]) {
  const error = await currentError(view, startedAt);
  const line = error?.line ?? log.findLast(({ text }) => isErrorLine(text));
  const fault = line && !causeIn(error ?? {}) ? await view.network.recentDialFault?.() : undefined;
  if (!line || !fault || fault.transient) return error;
  const mayBeRelated = dependencyError.test(line.text) || lookupError.test(line.text);
  return { line, findings: [...(error?.findings ?? []), mayBeRelated ? fault : unconfirmed(fault)] };
}

export async function explainRunning(reader: DockerReader, container: ContainerRecord): Promise<Explanation> {
  const { status, options, health, restartCount, previousExit } = container;
  const view = dockerContainer(reader, container);
  const activity = await reader.activity(container);
  const ports = activity ? (options.ports ?? []) : [];
  const faults = ports.flatMap((port) => (activity && mappingFault(container, activity, port, reader.instant)) ?? []);
  const isUnreachable = faults.length > 0 && faults.length === ports.length;

  const log = (await view.log()) ?? [];
  const standing = await standingError(view, status.startedAt, log);
  const isExplained = causeIn(standing ?? {}) !== undefined;
  // As for a pod, an old error counts only while its cause still holds.
  const ageMs = elapsedSince(standing?.line.time ?? reader.instant.date, reader.instant);
  const error = isExplained || ageMs < evidenceWindowMs ? standing : undefined;
  const inLog = error?.findings ?? [];
  const findings = isUnreachable ? [...faults, ...inLog] : [...inLog, ...(error ? faults.map(incidental) : faults)];

  const unhealthy = await explainHealth(reader, container);
  const hasProblem = error || isUnreachable || unhealthy?.state === 'stuck';
  const observations = hasProblem ? await containerEvidence(view) : [];
  if (activity) observations.push(socketsOf(container, activity));
  // The causes of a problem cite these two where they matter.
  if (!hasProblem && !unhealthy) observations.push(portsField(container), networksField(container));
  observations.push(...(await mountEvidence(view)));
  const restarts = `It has been restarted ${pluralize(restartCount, 'time')}`;
  const facts = previousExit ? [`${restarts}, last after exit code ${previousExit.exitCode}.`] : [];

  if (unhealthy) {
    // Neither its published ports nor an error in its log is known to be why the check fails.
    const others = findings.map(
      (each): Cause => ({ ...each, relevance: faults.includes(each) ? 'incidental' : (each.relevance ?? 'onPath') }),
    );
    const why = withFindings(unhealthy, ...others);
    return { ...why, facts, observations: [...(unhealthy.observations ?? []), ...observations] };
  }

  const uptime = formatDuration(elapsedSince(status.startedAt, reader.instant));
  const late = healthyTooLate(container);
  if (late) findings.push(error || isUnreachable ? incidental(late) : late);

  const quote = error && `It logged ${code(error.line.text)} (${formatDuration(ageMs)} ago).`;
  const texts = log.map(({ text }) => text);
  const context = error && !isExplained ? [raisedAt(texts, error.line.text), await peerError(view, error.line)] : [];
  const running = `It has been running for ${uptime}${health ? ', and is healthy' : ''}.`;
  const why = { sentence: joinSentences(running, quote, ...context), findings, facts, observations };
  if (isUnreachable) {
    const isStarting = faults.every(({ transient }) => transient) && !isExplained;
    return { ...why, state: isStarting ? 'waiting' : 'stuck' };
  }
  const checked = ['its state', 'its log', ...(ports.length > 0 ? ['its published ports'] : []), 'its image'];
  const failures = quote ? [{ source: 'log' as const, text: quote, time: error.line.time }] : [];
  return { ...why, state: 'ok', warning: Boolean(error), failures, checked };
}
