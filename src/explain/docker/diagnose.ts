// Diagnoses a container outside Kubernetes, by its state. The results are not concluded.

import { elapsedSince } from '../../base/lib/async/date-steps.ts';
import { pluralize } from '../../base/lib/pluralize.ts';
import type { ContainerExit, ContainerRecord } from '../../nodes/dockerd/api.ts';
import type { Cause } from '../causes/cause.ts';
import { causedBy, chainOf } from '../causes/cause.ts';
import { causeIn, withFindings } from '../causes/ranking.ts';
import { tellingLine } from '../diagnose/containers/error-lines.ts';
import { explainEnd } from '../diagnose/containers/exit.ts';
import { innermost } from '../diagnose/containers/runtime-error.ts';
import { containerEvidence } from '../evidence/container.ts';
import { type Explanation, formatDuration, joinSentences } from '../explanation.ts';
import type { Observation } from '../observation.ts';
import { causesOf } from '../rules/rule.ts';
import { changesSinceItWorked } from './changes.ts';
import { dockerCauses } from './container-causes.ts';
import { explainNotCreated, explainNotStarted } from './not-started.ts';
import type { ComposeService, DockerReader } from './reader.ts';
import { containerKey, exposedPorts, isRunning, stateField } from './records.ts';
import { explainRunning } from './running.ts';
import { dockerContainer } from './view.ts';

/** After a restart, a crash counts until the new run has lasted twice as long, within these bounds. */
const retryMs = { min: 10_000, max: 120_000 };

/** Whether an exit with code 0 is a fault. A command of the user's own may be a one-off task in a server's image. */
function isServer(container: ContainerRecord): boolean {
  const { ports = [], args = [], restart } = container.options;
  const alwaysRestarts = restart?.policy === 'always' || restart?.policy === 'unless-stopped';
  return alwaysRestarts || ports.length > 0 || (args.length === 0 && exposedPorts(container).length > 0);
}

/** `docker logs` does not show the log of a removed container. */
function withSavedLog(why: Explanation, { name }: ContainerRecord): Explanation {
  const marked = (all: readonly Observation[] = []) =>
    all.map((each) => (each.type === 'log' && each.object.name === name ? { ...each, isRemoved: true } : each));
  const findings = why.findings?.map((each) => ({ ...each, evidence: marked(each.evidence) }));
  return { ...why, findings, observations: marked(why.observations) };
}

async function explainExit(
  reader: DockerReader,
  container: ContainerRecord,
  exit: ContainerExit,
): Promise<Explanation> {
  const { status, restarting, restartCount, removedAt, options } = container;
  const view = dockerContainer(reader, container);
  const previous = exit !== status;
  const hasFailed = exit.exitCode !== 0 || isServer(container);
  // `docker run -d ubuntu` completes, but not as its user intended.
  const wasSilent = !hasFailed && (await view.log(previous))?.length === 0 && !options.args?.length;
  const { symptom, ...report } = await explainEnd(view, {
    exitCode: exit.exitCode,
    startedAt: exit.startedAt,
    endedAt: exit.finishedAt,
    oomKilled: exit.reason === 'OOMKilled',
    startError: exit.reason === 'StartError' ? exit.message : undefined,
    previous,
    shouldKeepRunning: hasFailed || wasSilent,
  });

  let sequel = '';
  if (removedAt) sequel = options.autoRemove ? 'Then `--rm` removed it.' : 'It has been removed.';
  else if (restarting || previous) sequel = `Its restart policy has restarted it ${pluralize(restartCount, 'time')}.`;
  const hasRun = exit.reason !== 'StartError';
  const why: Explanation = {
    ...report,
    state: hasFailed ? 'stuck' : 'ok',
    sentence: joinSentences(`It ${symptom}`, sequel),
    observations: [...report.observations, ...(hasRun ? await containerEvidence(view, previous) : [])],
  };
  return removedAt ? withSavedLog(why, container) : why;
}

function recentCrash({ instant }: DockerReader, { previousExit, status }: ContainerRecord): ContainerExit | undefined {
  if (!previousExit) return undefined;
  const ranMs = previousExit.finishedAt - previousExit.startedAt;
  const windowMs = Math.min(Math.max(2 * ranMs, retryMs.min), retryMs.max);
  return elapsedSince(status.startedAt, instant) < windowMs ? previousExit : undefined;
}

async function explainState(reader: DockerReader, container: ContainerRecord): Promise<Explanation> {
  const { status, startError, wasStopped, removedAt } = container;
  if (startError || (status.state === 'created' && !status.startedAt && !removedAt))
    return explainNotStarted(reader, container);
  const crash = isRunning(container) || status.state === 'created' ? recentCrash(reader, container) : undefined;
  if (crash) return explainExit(reader, container, crash);
  if (isRunning(container)) return explainRunning(reader, container);
  if (!wasStopped && status.state === 'exited') return explainExit(reader, container, status);

  const age = formatDuration(elapsedSince(removedAt ?? status.finishedAt, reader.instant));
  const sentence = removedAt ? `It was removed ${age} ago.` : `It was stopped ${age} ago.`;
  return { state: 'ok', sentence, observations: [stateField(container)] };
}

type Why = Pick<Explanation, 'findings' | 'observations' | 'about'>;

/** Continues `cause`, which is one of the findings. */
const continued = <T extends Why>(why: T, cause: Cause, deeper: Cause): T => ({
  ...why,
  findings: why.findings?.map((each) => (each === cause ? { ...causedBy(cause, deeper), transient: false } : each)),
});

const pathsIn = (evidence: readonly Observation[]) =>
  evidence.flatMap((each) => (each.type === 'field' ? each.path : []));

/** Adds the edits that have not reached a container. One that may correct the cause continues it. */
export async function withOutdated<T extends Why>(
  reader: DockerReader,
  container: ContainerRecord,
  why: T,
): Promise<T> {
  const outdated = container.removedAt ? [] : await causesOf(reader, 'outdatedContainer', container);
  const cause = causeIn(why);
  const variables = pathsIn(why.observations ?? []).filter((path) => path.startsWith('Config.Env'));
  const cited = [...variables, ...(cause ? chainOf(cause) : []).flatMap(({ evidence }) => pathsIn(evidence))];
  const mayCorrect = (each: Cause) =>
    !dockerCauses.composeEditUnapplied.is(each) || pathsIn(each.evidence).some((path) => cited.includes(path));
  const deeper = cause && outdated.find(mayCorrect);
  const others = outdated.filter((each) => each !== deeper).map((each): Cause => ({ ...each, relevance: 'onPath' }));
  return withFindings(deeper ? continued(why, cause, deeper) : why, ...others);
}

/** The name of the container that a cause says does not work. */
function blamedBy(cause: Cause): string[] {
  const { containerDown, serverRestarted, dependencyUnmet } = dockerCauses;
  if (containerDown.is(cause) || serverRestarted.is(cause)) return [cause.object.name];
  return dependencyUnmet.is(cause) ? [cause.container] : [];
}

/** How a container failed, as a step in the chain of another one's cause. `because`: its own cause. */
async function failureOf(reader: DockerReader, container: ContainerRecord, because: Cause | undefined) {
  const object = containerKey(container);
  const { status, health } = container;
  const exit = status.state === 'exited' ? status : recentCrash(reader, container);
  if (exit && exit.reason !== 'StartError') {
    const cited = because?.evidence.find((each) => each.type === 'log')?.lines;
    const log = cited ?? (await dockerContainer(reader, container).log(exit !== status)) ?? [];
    const line = tellingLine(log.map(({ text }) => text));
    const oomKilled = exit.reason === 'OOMKilled';
    return dockerCauses.peerExited({ object, exitCode: exit.exitCode, oomKilled, line, because });
  }
  const output = health?.status === 'unhealthy' && health.log.at(-1)?.output.match(/\S.*/g)?.at(-1);
  return output ? dockerCauses.peerCheckFailed({ object, line: innermost(output.trim()), because }) : because;
}

/** If the cause is that another container does not work, continues it with that container's diagnosis. */
export async function followCause<T extends Why>(
  reader: DockerReader,
  why: T,
  seen: readonly ContainerRecord[],
): Promise<T> {
  const cause = causeIn(why);
  const [name] = cause ? chainOf(cause).flatMap(blamedBy) : [];
  const blamed = [...reader.containers, ...reader.removed].find((each) => each.name === name);
  if (!cause || !blamed || seen.includes(blamed)) return why;
  const subject = containerKey(blamed);
  const theirs = await explainDockerContainer(reader, blamed, seen);
  if (theirs.state !== 'stuck') return { ...why, about: subject };

  const next = causeIn(theirs);
  const failure = await failureOf(reader, blamed, next);
  const others = (theirs.findings ?? []).filter((each) => each !== next).map((each) => ({ subject, ...each }));
  return {
    ...withFindings(failure ? continued(why, cause, { ...failure, subject }) : why, ...others),
    observations: [...(why.observations ?? []), ...(theirs.observations ?? [])],
    about: theirs.about ?? subject,
  };
}

/** `seen`: the containers whose diagnoses led to this one. */
export async function explainDockerContainer(
  reader: DockerReader,
  container: ContainerRecord,
  seen: readonly ContainerRecord[] = [],
): Promise<Explanation> {
  const state = await explainState(reader, container);
  const findings = [...(await causesOf(reader, 'dockerContainer', container)), ...(state.findings ?? [])];
  const own = await withOutdated(reader, container, { ...state, findings });
  const why = await followCause(reader, own, [...seen, container]);
  const hasDefect = why.findings?.some(({ basis }) => basis === 'observed') ?? false;
  if (why.state === 'ok' && !why.warning && !hasDefect) return why;
  const observations = [...(why.observations ?? []), ...changesSinceItWorked(reader, container)];
  return { ...why, observations, warning: why.state === 'ok' };
}

export const explainMissingService = (reader: DockerReader, service: ComposeService): Promise<Explanation> =>
  followCause(reader, explainNotCreated(reader, service), []);
