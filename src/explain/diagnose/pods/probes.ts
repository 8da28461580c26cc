// A failing probe is a symptom. This gathers its evidence and its candidate causes: the probe's own spec, the pod's
// sockets, and the errors of the program.

import type { Container, CoreV1Event, Pod } from '../../../kubernetes/api/generated/types.ts';
import type { Cause } from '../../causes/cause.ts';
import { causeIn } from '../../causes/ranking.ts';
import { type ClusterReader, eventsAbout, timeOfEvent } from '../../cluster-reader.ts';
import { eventObservation, listening, type Observation } from '../../observation.ts';
import { causesOf } from '../../rules/rule.ts';
import { errorsInLog } from '../containers/log-errors.ts';
import { currentError } from '../containers/running.ts';
import { missingCommand } from '../containers/runtime-error.ts';
import { recentDialFault } from '../network/dial.ts';
import { meshOf } from '../network/mesh.ts';
import { podContainer } from './pod-container.ts';
import { containerField, inContainer } from './pod-fields.ts';
import { type FailedCheck, type ProbeOutcome, probeCauses } from './probe-causes.ts';
import { outcomeOf, type ProbeKind } from './probe-errors.ts';

export interface ProbeFailure {
  check: FailedCheck;
  findings: Cause[];
  ruledOut: string[];
  observations: Observation[];
  /** It may pass by itself, as when the program is still starting. */
  transient: boolean;
}

/** Earlier errors of a killed container are unlikely to be why its probe failed. */
const finalLines = 25;
const eventPrefix = /^\w+ probe (?:failed|errored[\w ]*): ?/;

export const isAbout = ({ involvedObject: { fieldPath } }: CoreV1Event, container: string): boolean =>
  !fieldPath || fieldPath.includes(`{${container}}`);

/** A cause that no further wait removes, and that the evidence ties to the failure. */
export function isConclusive(findings: readonly Cause[] | undefined): boolean {
  const cause = causeIn({ findings });
  return cause !== undefined && !cause.relevance && !cause.transient && !cause.resolved;
}

const { probePortNameUnknown, probeRedirected, probeSchemeWrong, probeFileMissing } = probeCauses;
/** The causes that make the kubelet's report redundant. */
const statingOutcome = [
  probePortNameUnknown,
  probeRedirected,
  probeSchemeWrong,

  probeFileMissing,
];

const passedChecks: Partial<Record<ProbeOutcome['type'], string[]>> = {
  exit: ["The probe's command ends within its timeoutSeconds."],
  status: ["A server listens on the probe's port, and responds in time."],
};

/** Undefined if the kubelet has reported no failure. `previous`: that of the container's previous instance. */
export async function probeFailure(
  reader: ClusterReader,
  pod: Pod,
  spec: Container,
  kind: ProbeKind,
  previous = false,
): Promise<ProbeFailure | undefined> {
  const events = (await eventsAbout(reader, pod)).filter((each) => isAbout(each, spec.name));
  const event = events.find(
    ({ reason, message }) => reason === 'Unhealthy' && message?.toLowerCase().startsWith(`${kind} probe`),
  );
  if (!event?.message) return undefined;

  const written = spec[`${kind}Probe`];
  const mesh = await meshOf([pod]);
  const original = mesh?.originalProbe(pod, written ?? {});
  const evidence = [containerField({ pod, spec }, `${kind}Probe`, written), eventObservation(event)] as const;
  const output = event.message.replace(eventPrefix, '').trim();
  const probe = original ?? written ?? {};
  const outcome = await outcomeOf(reader, pod, probe, output, Boolean(original));
  const ofProxy = outcome.type === 'status' && mesh?.proxyProbeFailure(pod, spec.name, outcome.status, evidence);
  const found = ofProxy
    ? [ofProxy]
    : await causesOf(reader, 'failedProbe', { pod, spec, kind, probe, output, outcome, evidence });

  const mayBeSlow = ['timeout', 'exit', 'refused'].includes(outcome.type) && !isConclusive(found);
  const exceeded = mayBeSlow ? exceededAllowance(reader, pod, spec, events) : undefined;
  const own = exceeded ? [exceeded] : found;
  const isStated =
    (found.length > 0 && Boolean(missingCommand(output))) ||
    found.some((cause) => statingOutcome.some(({ is }) => is(cause)));
  const mayPass = own.some((cause) => cause.transient || probeFileMissing.is(cause));
  const { listeners, listenersAtStop } = (await reader.inspect(pod)) ?? {};
  const sockets = previous ? (listenersAtStop ?? listeners) : listeners;
  return {
    check: { kind, outcome: isStated ? undefined : outcome },
    findings: [...(await programErrors(reader, pod, spec, previous, isConclusive(own))), ...own],
    ruledOut: isStated ? [] : (passedChecks[outcome.type] ?? []),
    observations: [...evidence, ...(sockets ? [listening(pod, sockets)] : [])],
    transient: mayPass || Boolean(ofProxy) || outcome.type === 'relayed',
  };
}

/** No error of the program names the probe, so they rank below a mistake in it. With one, they are incidental. */
async function programErrors(
  reader: ClusterReader,
  pod: Pod,
  spec: Container,
  previous: boolean,
  isProbeAtFault: boolean,
): Promise<Cause[]> {
  const view = podContainer(reader, pod, spec);
  const error = previous
    ? await errorsInLog(view, (await view.log(previous))?.slice(-finalLines) ?? [], previous)
    : await currentError(view);
  const found = error?.findings ?? [];
  const blocked = found.length === 0 && !isProbeAtFault && (await recentDialFault(reader, pod));
  return (blocked ? [blocked] : found).map((each) => ({
    ...each,
    relevance: isProbeAtFault ? 'incidental' : (each.relevance ?? 'onPath'),
  }));
}

/** Undefined unless the container exceeded its emulation allowance in its current or previous run. */
function exceededAllowance(
  reader: ClusterReader,
  pod: Pod,
  spec: Container,
  events: readonly CoreV1Event[],
): Cause | undefined {
  const { containerStatuses = [], initContainerStatuses = [] } = pod.status ?? {};
  const { lastState } = [...containerStatuses, ...initContainerStatuses].find(({ name }) => name === spec.name) ?? {};
  const since = Date.parse(lastState?.terminated?.startedAt ?? '') || 0;
  const event = events.find((each) => each.reason === 'EmulationAllowanceExceeded' && timeOfEvent(each) >= since);
  if (!event) return undefined;
  const logs = podContainer(reader, pod, spec).logsCommand();
  return probeCauses.emulationAllowanceExceeded({
    ...inContainer({ pod, spec }, 'command', eventObservation(event)),
    logs,
  });
}
