// Diagnoses a pod whose containers run: what keeps it from being ready, and until when.

import { elapsedSince } from '../../../base/lib/async/date-steps.ts';
import { pluralize } from '../../../base/lib/pluralize.ts';
import { emulatedContainers } from '../../../kubernetes/api/emulation.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import { stuckOn } from '../../causes/ranking.ts';
import type { ClusterReader } from '../../cluster-reader.ts';
import { code, type Explanation, formatDuration, formatList, joinSentences } from '../../explanation.ts';
import { field, locatedAt, logged } from '../../observation.ts';
import { errorsInLog } from '../containers/log-errors.ts';
import { recentDialFault } from '../network/dial.ts';
import { isWarmingUp, startupMs } from '../network/listeners.ts';
import { revisedByChanges } from './changed-inputs.ts';
import type { ContainerOf } from './container.ts';
import { combineFailures, containersOf } from './container-list.ts';
import { logTail } from './log-lines.ts';
import { podCauses } from './pod-causes.ts';
import { podContainer } from './pod-container.ts';
import { containerField } from './pod-fields.ts';
import { describeCheck } from './probe-causes.ts';
import { probeBudgetSeconds } from './probe-errors.ts';
import { isConclusive, probeFailure } from './probes.ts';
import { ageAfterSlowStart, slowStartFact, startingSlowly } from './slowness.ts';

const shownLines = 5;

/** The ms for which the container has run, without a slow start. */
const effectiveAge = ({ instant }: ClusterReader, { pod, status }: ContainerOf) =>
  ageAfterSlowStart(pod, status.state?.running?.startedAt, instant) || 0;

async function explainRunningInit(reader: ClusterReader, of: ContainerOf): Promise<Explanation> {
  const { pod, spec, who } = of;
  const lines = (await logTail(reader, pod, spec.name)) ?? [];
  const log = lines.map((text) => ({ text }));
  const view = podContainer(reader, pod, spec);
  const findings = [...((await errorsInLog(view, log))?.findings ?? []), await recentDialFault(reader, pod)].filter(
    (each) => each !== undefined,
  );
  const isBlocked = findings.some(
    ({ transient, resolved, relevance }) => !transient && !resolved && relevance !== 'incidental',
  );
  const line = lines.at(-1);
  const command = containerField(of, 'command', spec.command);
  const endless = podCauses.initContainerNeverExits({
    ...locatedAt(command),
    basis: 'inferred',
    logs: view.logsCommand(),
  });
  return {
    state: isBlocked && effectiveAge(reader, of) >= startupMs ? 'stuck' : 'waiting',
    sentence: joinSentences(
      `${who} is still running; the other containers start only after it exits.`,
      line && `Its last line is ${code(line)}.`,
    ),
    findings: findings.length > 0 ? findings : [endless],
    observations: [
      command,
      ...(spec.args ? [containerField(of, 'args', spec.args)] : []),
      logged(pod, spec.name, lines.slice(-shownLines)),
    ],
  };
}

/** For a running container whose startup or readiness probe has not passed. */
async function explainProbe(reader: ClusterReader, of: ContainerOf): Promise<Explanation> {
  const { pod, spec, status, who } = of;
  const kind = spec.startupProbe && !status.started ? 'startup' : 'readiness';
  const probe = spec[`${kind}Probe`];
  const age = elapsedSince(Date.parse(status.state?.running?.startedAt ?? ''), reader.instant) || 0;
  const running = `${who} has been running for ${formatDuration(age)}`;
  if (!probe) return { state: 'waiting', sentence: `${running}; the kubelet has not reported it ready yet.` };

  const failure = await probeFailure(reader, pod, spec, kind);
  const isNew = effectiveAge(reader, of) < startupMs;
  const budgetMs = kind === 'startup' ? probeBudgetSeconds(probe) * 1000 - effectiveAge(reader, of) : 0;
  // A startup probe is expected to fail until the program is up.
  const isWithinBudget = budgetMs > 0 && !isConclusive(failure?.findings);
  if (failure && !isWithinBudget && !(failure.transient && isNew)) {
    const { check, findings, ruledOut, observations } = failure;
    return {
      state: 'stuck',
      sentence: `${who} is running but not ready, because ${describeCheck(check)}`,
      findings,
      ruledOut,
      observations,
    };
  }

  const { initialDelaySeconds = 0, periodSeconds = 10 } = probe;
  const delayMs = initialDelaySeconds * 1000 - age;
  return {
    state: 'waiting',
    sentence: joinSentences(
      `${running}; its ${kind} probe has not succeeded yet.`,
      delayMs > 0
        ? `Its initialDelaySeconds is ${initialDelaySeconds}, so the first probe is due in ${formatDuration(delayMs)}.`
        : `The kubelet probes it every ${periodSeconds} s.`,
      budgetMs > 0 ? `Without a success, the container is killed in about ${formatDuration(budgetMs)}.` : undefined,
    ),
    findings: isNew ? [] : failure?.findings,
    observations: failure?.observations ?? [containerField(of, `${kind}Probe`, probe)],
  };
}

export async function explainReadiness(reader: ClusterReader, pod: Pod): Promise<Explanation> {
  const { spec, status = {} } = pod;
  if (!status.containerStatuses?.length) {
    return { state: 'waiting', sentence: `The kubelet on ${spec.nodeName} has not reported its containers yet.` };
  }
  if (await isWarmingUp(reader, pod)) {
    const readyNote = isReady(pod) ? ' It counts as ready, but has no listening socket yet.' : '';
    return {
      state: 'waiting',
      sentence: `It ${startingSlowly}.${readyNote}`,
      facts: [slowStartFact],
    };
  }
  const unready = [];
  for (const of of containersOf(pod).filter((each) => !each.status.ready && !each.status.state?.terminated)) {
    const isInit = spec.initContainers?.includes(of.spec) && of.spec.restartPolicy !== 'Always';
    const why = await (isInit ? explainRunningInit(reader, of) : explainProbe(reader, of));
    unready.push({ of, why: await revisedByChanges(reader, of, why) });
  }
  const combined = combineFailures(unready);
  if (combined) return combined;

  const gate = spec.readinessGates?.find(
    ({ conditionType }) => status.conditions?.find(({ type }) => type === conditionType)?.status !== 'True',
  );
  if (gate) {
    const { conditionType } = gate;
    const condition = status.conditions?.find(({ type }) => type === conditionType);
    const unmet = field(pod, `status.conditions[${conditionType}].status`, condition?.status);
    const location = locatedAt(field(pod, 'spec.readinessGates', spec.readinessGates), unmet);
    return stuckOn(podCauses.readinessGateUnmet({ ...location, condition: conditionType }));
  }

  // Containers that failed or will be restarted were handled earlier.
  const ended = (status.containerStatuses ?? [])
    .filter(({ state }) => state?.terminated)
    .map(({ name }) => `\`${name}\``);
  if (ended.length > 0) {
    const noun = ended.length === 1 ? 'container' : 'containers';
    const others = ended.length < spec.containers.length ? `; the others still run on ${spec.nodeName}` : '';
    return { state: 'ok', sentence: `Its ${noun} ${formatList(ended)} exited with code 0${others}.` };
  }

  const restarts = (status.containerStatuses ?? []).reduce((sum, each) => sum + (each.restartCount ?? 0), 0);
  const emulated = emulatedContainers(pod).length > 0 ? ' under amd64 emulation' : '';
  const restarted = restarts > 0 ? `, after ${pluralize(restarts, 'restart')}` : '';
  return { state: 'ok', sentence: `It runs on ${spec.nodeName} and is ready${emulated}${restarted}.` };
}
