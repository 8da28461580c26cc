// The error that a controller currently reports about an object of any kind, in a condition or a Warning Event.
// It outranks general explanations, and a more specific cause continues it.

import { elapsedSince } from '../../base/lib/async/date-steps.ts';
import { deepEqual } from '../../base/lib/deep-equal.ts';
import type { CoreV1Event } from '../../kubernetes/api/generated/types.ts';
import { type Cause, chainOf, defineCauses } from '../causes/cause.ts';
import { causeIn, withFindings } from '../causes/ranking.ts';
import { type ClusterReader, eventsAbout, type KubeObject, keyOf, timeOfEvent } from '../cluster-reader.ts';
import { type Explanation, type ObjectKey, sentence } from '../explanation.ts';
import { eventObservation, type Observation } from '../observation.ts';
import { type Condition, conditionField } from './conditions.ts';

export interface ControllerError {
  object: ObjectKey;
  reason: string;
  message: string;
  /** When it was reported, in cluster ms. */
  time: number;
  observation: Observation;
}

/** What a controller puts before the error that it received. */
const errorPrefix = /^.*?Error creating: (?:pods "[^"]*" is forbidden: )?|^the HPA (?:controller )?was /;

export const controllerCauses = defineCauses({
  controllerReported: ({ message }: { reason: string; message: string }) =>
    `Its controller reported: ${sentence(message.replace(errorPrefix, ''))}`,
});

function isFailing({ type, status, reason }: Condition): boolean {
  if (type === 'DisruptionAllowed') return reason === 'SyncFailed';
  if (type === 'AbleToScale' || type === 'ScalingActive') return status === 'False';
  return (type === 'ReplicaFailure' || type === 'Failed') && status === 'True';
}

/** Warnings with other reasons, such as TooManyMissedTimes, stop nothing. A DaemonSet replaces a FailedDaemonPod. */
const failureReason = /Failed(?!DaemonPod)|Error|Mismatch|Conflicting|SelectingAll|Unparseable|UnknownTimeZone/;

/** A controller retries such a write at once, and reports no success. */
const writeConflict = /the object has been modified|already exists/;
/** A controller repeats an error at least this often: its backoff ends at 1000 s. */
const maxRepeatMs = 20 * 60_000;

const reporterOf = ({ source, reportingComponent }: CoreV1Event) => source?.component || reportingComponent;

/** Timestamps have whole seconds, so the order of the writes breaks a tie. */
const isAfter = (a: CoreV1Event, b: CoreV1Event) =>
  (timeOfEvent(a) - timeOfEvent(b) || Number(a.metadata.resourceVersion) - Number(b.metadata.resourceVersion)) > 0;

/** An Event is stale once a user has edited the object, or its controller has reported progress or stopped repeating it. */
async function currentWarning(reader: ClusterReader, object: KubeObject): Promise<CoreV1Event | undefined> {
  const events = await eventsAbout(reader, object);
  const warning = events.find(({ type, reason = '' }) => type !== 'Normal' && failureReason.test(reason));
  if (!warning || elapsedSince(timeOfEvent(warning), reader.instant) > maxRepeatMs) return undefined;
  const isEdited = object.metadata.managedFields?.some(
    ({ manager = '', time = '' }) => /^(?:kubectl|helm)/.test(manager) && Date.parse(time) > timeOfEvent(warning),
  );
  const hasProgressed = events.some(
    (each) => each.type === 'Normal' && reporterOf(each) === reporterOf(warning) && isAfter(each, warning),
  );
  return isEdited || hasProgressed ? undefined : warning;
}

/** The controllers of these kinds report every error in a condition, and clear it there without an Event. */
const reportsInStatus = /^(?:HorizontalPodAutoscaler|PodDisruptionBudget)$/;

export async function controllerErrorOf(
  reader: ClusterReader,
  object: KubeObject,
): Promise<ControllerError | undefined> {
  // The status of a custom resource may have any shape.
  const { conditions } = (object as { status?: { conditions?: unknown } }).status ?? {};
  const condition: Condition | undefined = Array.isArray(conditions)
    ? conditions.filter(Boolean).find(isFailing)
    : undefined;
  // ReplicaFailure keeps the message of the first failure, so an Event is more recent.
  const needsEvent = condition ? condition.type === 'ReplicaFailure' : !reportsInStatus.test(object.kind ?? '');
  const event = needsEvent ? await currentWarning(reader, object) : undefined;
  const source = event ?? condition;
  if (!source) return undefined;
  const { reason = '', message = reason } = source;
  const time = event ? timeOfEvent(event) : Date.parse(condition?.lastTransitionTime ?? '') || 0;
  const observation = event ? eventObservation(event) : conditionField(object, condition!);
  return { object: keyOf(object), reason, message, time, observation };
}

function reportedCause({ object, reason, message, observation }: ControllerError, because?: Cause): Cause {
  const evidence = [observation];
  return controllerCauses.controllerReported({ object, reason, message, evidence, because, relevance: 'decisive' });
}

/** The best of `specific` continues the error. If that one is resolved or transient, the error is out of date. */
export function explainError(error: ControllerError, specific: readonly Cause[] = [], symptom = ''): Explanation {
  const deeper = causeIn({ findings: specific });
  const isStale = deeper?.resolved || deeper?.transient;
  return {
    state: isStale ? 'waiting' : 'stuck',
    sentence: isStale ? '' : symptom,
    findings: [isStale ? deeper : reportedCause(error, deeper), ...specific.filter((each) => each !== deeper)],
    observations: [error.observation],
  };
}

/** Adds the error to a diagnosis that has not considered it. `why` is undefined for a kind without checks. */
export async function withControllerError(
  reader: ClusterReader,
  object: KubeObject,
  why: Explanation | undefined,
): Promise<Explanation | undefined> {
  // The kubelet's Events are evidence for the rules about pods and nodes.
  if (why?.state === 'ok' || object.kind === 'Pod' || object.kind === 'Node') return why;
  const error = object.metadata.deletionTimestamp ? undefined : await controllerErrorOf(reader, object);
  if (!error || writeConflict.test(error.message)) return why;
  if (!why) return { state: 'ok', warning: true, sentence: '', findings: [reportedCause(error)] };

  const causes = (why.findings ?? []).flatMap(chainOf);
  const cited = [...(why.observations ?? []), ...causes.flatMap(({ evidence }) => evidence)];
  const isConsidered =
    cited.some((each) => deepEqual(each, error.observation)) ||
    causes.some((each) => each.resolved || controllerCauses.controllerReported.is(each));
  if (isConsidered) return why;
  // A specific cause, or one in another object such as a pod, is a failure of its own.
  const cause = causeIn(why);
  const hasOwnFailure = why.about || (cause && cause.relevance !== 'onPath' && !cause.transient);
  if (hasOwnFailure) return withFindings(why, { ...reportedCause(error), relevance: 'incidental' });
  return withFindings({ ...why, state: 'stuck' }, reportedCause(error));
}
