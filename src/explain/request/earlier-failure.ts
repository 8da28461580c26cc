// Limits the explanation of an earlier failure to what held at its time.

import { fieldChanges } from '../../base/lib/field-changes.ts';
import type { CoreV1Event, EndpointSlice, Pod } from '../../kubernetes/api/generated/types.ts';
import { isReady } from '../../kubernetes/api/helpers/readiness.ts';
import { type Cause, chainOf } from '../causes/cause.ts';
import { causeAt, causeIn } from '../causes/ranking.ts';
import { type ClusterReader, eventsAbout, find, type KubeObject, keyOf, timeOfEvent } from '../cluster-reader.ts';
import { conditionOf } from '../diagnose/conditions.ts';
import { subjectOf } from '../evidence/subject.ts';
import type { ObjectKey } from '../explanation.ts';
import type { Machines } from '../faults/state.ts';
import { composeServiceKind, dockerContainerKind, eventObservation, record } from '../observation.ts';
import type { RequestExplanation } from './model.ts';
import { endedFault } from './path-faults.ts';
import { requestCauses } from './request-causes.ts';

/** Cluster ms. */
interface Period {
  from: number;
  to: number;
}

/** What is known of a failure besides its time. */
interface RecordedFailure extends Period {
  /** The Service or pod that a request was sent to. */
  backend?: ObjectKey | undefined;
  /** The pod that sent it. */
  caller?: ObjectKey | undefined;
  /** The cluster's processes and faults at that time. Only for a request that may not have reached its server. */
  machines?: Machines | undefined;
  /** The object that a command depended on. */
  awaited?: ObjectKey | undefined;
  /** The request was sent again, and the explanation is about that second one. */
  isReproduced?: boolean | undefined;
}

const stateChanged = 'The state has changed since, so the cause at that time is not known.';
const maxPods = 10;
const maxVersions = 20;
/** Timestamps in objects are rounded down to it. */
const secondMs = 1000;

const idOf = ({ kind, namespace, name }: ObjectKey) => `${kind}/${namespace ?? ''}/${name}`;
const isInCluster = ({ kind }: ObjectKey) => kind !== dockerContainerKind && kind !== composeServiceKind;
const createdAt = (object?: KubeObject) => Date.parse(object?.metadata.creationTimestamp ?? '') || undefined;

const writtenAt = ({ metadata }: KubeObject) =>
  Math.max(...(metadata.managedFields ?? []).map(({ time }) => Date.parse(time ?? '') || 0));

async function creationTimes(reader: ClusterReader, { findings = [], about }: RequestExplanation) {
  const named = findings
    .flatMap(chainOf)
    .flatMap(({ object, subject, evidence }) => [object, subject, ...evidence.map((each) => each.object)]);
  const times = new Map<string, number | undefined>();
  for (const key of [about, ...named]) {
    if (!key || !isInCluster(key)) continue;
    times.set(idOf(key), createdAt(await find(reader, key)));
  }
  return (key: ObjectKey) => times.get(idOf(key));
}

/** Dates a cause whose field, by etcd's history, has been edited since `time`. */
async function withEditTime(reader: ClusterReader, cause: Cause, time: number): Promise<Cause> {
  const { object, field = '', because } = cause;
  const current = object && field.startsWith('spec.') ? await find(reader, object) : undefined;
  let then = current;
  for (let count = 0; then && writtenAt(then) > time && count < maxVersions; count++) {
    then = await reader.previousVersion(then);
  }
  const changes = then ? fieldChanges(then, current) : [];
  const isEdited = changes.some(({ path }) => path.startsWith(field) || field.startsWith(path));
  return {
    ...cause,
    since: current && isEdited ? writtenAt(current) : cause.since,
    because: because && (await withEditTime(reader, because, time)),
  };
}

/** Whether etcd's history shows that the slice had no ready endpoint throughout a period. */
async function wasUnready(reader: ClusterReader, slice: EndpointSlice, { from, to }: Period): Promise<boolean> {
  let version: EndpointSlice | undefined = slice;
  for (let count = 0; version?.metadata.managedFields?.length && count < maxVersions; count++) {
    const written = writtenAt(version);
    if (written <= to && version.endpoints?.some(({ conditions }) => conditions?.ready !== false)) return false;
    if (written + secondMs <= from) return true;
    version = await reader.previousVersion(version);
  }
  return false;
}

async function noEndpointThen(reader: ClusterReader, object: ObjectKey, period: Period): Promise<Cause | undefined> {
  const all = await reader.list<EndpointSlice>('EndpointSlice', object.namespace);
  const slices = all.filter(({ metadata }) => metadata.labels?.['kubernetes.io/service-name'] === object.name);
  const unready = await Promise.all(slices.map((slice) => wasUnready(reader, slice, period)));
  if (slices.length === 0 || unready.includes(false)) return undefined;
  const history = record(object, "In etcd's history, its EndpointSlices had no ready endpoint then.");
  return requestCauses.noReadyEndpointThen({ object, evidence: [history] });
}

const firstSeen = (event: CoreV1Event) =>
  Date.parse(event.firstTimestamp ?? event.eventTime ?? '') || timeOfEvent(event);

/** The Warning that held a pod back at `time`. */
async function warningAt(reader: ClusterReader, pod: Pod, time: number): Promise<CoreV1Event | undefined> {
  const readySince = Date.parse(conditionOf(pod, 'Ready')?.lastTransitionTime ?? '');
  if (isReady(pod) && readySince + secondMs <= time) return undefined;
  const events = (await eventsAbout(reader, pod)).filter((event) => firstSeen(event) <= time);
  const warning = events.find(({ type }) => type === 'Warning');
  // The pod may have got past it by then.
  const isProgress = (event: CoreV1Event) =>
    (event.reason === 'Scheduled' || event.reason === 'Started') &&
    timeOfEvent(event) + secondMs <= time &&
    Number(event.metadata.resourceVersion) > Number(warning?.metadata.resourceVersion);
  return events.some(isProgress) ? undefined : warning;
}

async function warnedThen(reader: ClusterReader, key: ObjectKey, time: number): Promise<Cause | undefined> {
  const object = await find(reader, key);
  const pods = object ? (await subjectOf(reader, key.kind, object)).pods : [];
  // A pod that is still not ready has its present diagnosis.
  for (const pod of pods.filter(isReady).slice(0, maxPods)) {
    const warning = await warningAt(reader, pod, time);
    if (!warning?.message) continue;
    const evidence = [eventObservation(warning)];
    return requestCauses.podWarnedThen({ object: keyOf(pod), message: warning.message, evidence, resolved: true });
  }
  return undefined;
}

/** A cause that has ended, and that a record of its time still shows. */
async function pastCause(reader: ClusterReader, failure: RecordedFailure): Promise<Cause | undefined> {
  const { backend, caller, machines, awaited, to } = failure;
  if (!backend) return awaited && warnedThen(reader, awaited, to);
  const fault = machines && (await endedFault(reader, machines, backend, caller));
  return fault ?? (backend.kind === 'Service' ? noEndpointThen(reader, backend, failure) : undefined);
}

/** Whether a fault or an object on a path has changed after `time`. */
async function hasChangedAfter(reader: ClusterReader, path: readonly ObjectKey[], time: number): Promise<boolean> {
  if (Object.values(reader.faults.changedAt).some((changed) => changed > time)) return true;
  const objects = await Promise.all(path.filter(isInCluster).map((key) => find(reader, key)));
  return objects.some((object) => object && writtenAt(object) > time);
}

/** `why` explains the present state. */
export async function asOfFailure(
  reader: ClusterReader,
  why: RequestExplanation,
  recorded: RecordedFailure,
): Promise<RequestExplanation> {
  const { findings = [], facts = [], about, path = [] } = why;
  const { to: time, isReproduced } = recorded;
  if (why.state === 'ok') {
    const then = await pastCause(reader, recorded);
    if (then) return { ...why, findings: [...findings, then] };
    return (await hasChangedAfter(reader, path, time)) ? { ...why, facts: [...facts, stateChanged] } : why;
  }

  const failure = { time, isReproduced, createdAt: await creationTimes(reader, why) };
  const dated = await Promise.all(findings.map((each) => withEditTime(reader, each, time)));
  const held = dated.flatMap((each) => causeAt(each, failure) ?? []);
  const cause = causeIn({ findings: dated });
  const heldCause = cause && causeAt(cause, failure);
  const isAboutLaterObject = about && !cause?.resolved && (failure.createdAt(about) ?? 0) > time;
  const isShortened = cause && heldCause && chainOf(heldCause).length < chainOf(cause).length;
  const hasChanged = (cause && !heldCause) || (isAboutLaterObject && why.sentence !== '');
  const then = hasChanged || isShortened || !cause ? await pastCause(reader, recorded) : undefined;
  if (!hasChanged && !then) {
    if (!isShortened) return { ...why, findings: held };
    const later = chainOf(cause)[chainOf(heldCause).length]!;
    const note = 'The state behind it has changed since.';
    return { ...why, findings: [...held, { ...later, relevance: 'incidental' }], facts: [note, ...facts] };
  }

  // The symptom describes the present too. If it has a cause, it may end where that cause's words would follow.
  const present = findings.map((each): Cause => ({ subject: about, ...each, relevance: 'incidental' }));
  return {
    ...why,
    sentence: '',
    conclusion: stateChanged,
    // A new defect would make the command fail again.
    findings: then ? [{ ...then, isAdviceWithheld: hasChanged }, ...present] : present,
    facts: why.sentence && !cause ? [`Now: ${why.sentence}`, ...facts] : facts,
    about: then?.object ?? about,
    fix: undefined,
    ruledOut: undefined,
  };
}
