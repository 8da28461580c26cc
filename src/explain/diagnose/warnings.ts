// Adds to an object's diagnosis what its status does not show.

import type { CoreV1Event, Pod, Service } from '../../api/generated/types.ts';
import { portabilityReason } from '../../api/portability.ts';
import { splitKind } from '../../api/qualified-kind.ts';
import { addonDiagnoses } from '../addons/registry.ts';
import {
  type ClusterReader,
  eventsAbout,
  type KubeObject,
  newest,
  ownersOf,
  podsOf,
  timeOfEvent,
} from '../cluster-reader.ts';
import type { Subject } from '../evidence/evidence.ts';
import { type Explanation, type Finding, finding, sentence } from '../explanation.ts';
import { chartWarnings } from './helm/values.ts';
import { ingressLimits, untranslatedPolicyPort } from './network/service-policies.ts';
import { bufferedOutput } from './pods/buffered-output.ts';
import { restartWarning, specWarnings } from './pods/pod-warnings.ts';
import { ignoredSignal } from './pods/process.ts';
import { dataPlacement } from './storage/data-placement.ts';
import { unappliedChanges } from './unapplied.ts';
import { unitMistakes } from './units.ts';
import { outdatedPod } from './workloads/pod-replacement.ts';

async function builtInWarnings(
  reader: ClusterReader,
  object: KubeObject & { spec?: unknown },
  why: Explanation,
): Promise<Finding[]> {
  const pod = newest(await podsOf(reader, object));
  // Its template may have been corrected already.
  if (pod && (await outdatedPod(reader, pod))) return [];
  const found: Finding[] = pod ? await specWarnings(reader, pod) : unitMistakes(object.spec);
  if (why.state === 'ok' || (object.kind === 'Job' && why.state === 'waiting')) {
    const observed = pod && (await restartWarning(reader, pod));
    if (observed) found.unshift(pod !== object ? { ...observed, field: pod.metadata.name } : observed);
  }
  return found;
}

async function terminatingPod(reader: ClusterReader, { metadata }: KubeObject): Promise<Pod | undefined> {
  for (const pod of await reader.list<Pod>('Pod', metadata.namespace)) {
    if (!pod.metadata.deletionTimestamp) continue;
    const owners = await ownersOf(reader, pod);
    if (owners.some((each) => each.metadata.uid === metadata.uid)) return pod;
  }
  return undefined;
}

const portabilityFinding = ({ message = '' }: CoreV1Event) =>
  finding(sentence(message), 'Fix this before you deploy to a real cluster.');

/** The words by which an Event of a pod names the PVC that the pod mounts, or the Service that it calls. */
function mentions({ kind, object }: Subject, pod: Pod): string[] {
  if (kind === 'Service') return [` to ${(object as Service).spec.clusterIP}:`];
  const volumes = (pod.spec.volumes ?? []).filter(
    ({ persistentVolumeClaim }) =>
      persistentVolumeClaim?.claimName === object.metadata.name && pod.metadata.namespace === object.metadata.namespace,
  );
  return pod.spec.containers
    .flatMap(({ volumeMounts = [] }) => volumeMounts)
    .filter((mount) => volumes.some(({ name }) => name === mount.name))
    .flatMap(({ name, mountPath }) => [`Volume "${name}"`, `mounted at ${mountPath} `]);
}

async function portabilityOfUsers(reader: ClusterReader, subject: Subject): Promise<Finding[]> {
  if (subject.kind !== 'Service' && subject.kind !== 'PersistentVolumeClaim') return [];
  const found: Finding[] = [];
  for (const event of await reader.list<CoreV1Event>('Event')) {
    if (event.reason !== portabilityReason) continue;
    const pod = (await reader.list<Pod>('Pod', event.metadata.namespace)).find(
      ({ metadata }) => metadata.uid === event.involvedObject.uid && !metadata.deletionTimestamp,
    );
    if (pod && mentions(subject, pod).some((words) => event.message?.includes(words))) {
      found.push({ ...portabilityFinding(event), field: `Pod ${pod.metadata.namespace}/${pod.metadata.name}` });
    }
  }
  return found;
}

/** Repeats the Events about what would not work on a real cluster, unless the object has been edited since. */
async function portabilityWarnings(reader: ClusterReader, subject: Subject): Promise<Finding[]> {
  const { object, pods } = subject;
  const found: Finding[] = [];
  for (const each of [object, ...pods.slice(0, 1)]) {
    const edits = (each.metadata.managedFields ?? []).filter(({ manager }) => /^(?:kubectl|helm)/.test(manager ?? ''));
    const editTimes = edits.map(({ time = '' }) => Date.parse(time) || 0);
    const lastEdit = each.kind === 'Pod' ? 0 : Math.max(0, ...editTimes);
    for (const event of await eventsAbout(reader, each)) {
      if (event.reason === portabilityReason && timeOfEvent(event) >= lastEdit) found.push(portabilityFinding(event));
    }
  }
  return [...found, ...(await portabilityOfUsers(reader, subject))];
}

const replicatedKinds = /^(?:Deployment|\w+Set)$/;
const programKinds = /^(?:Pod|Deployment|\w+Set|Job)$/;
/** Every built-in kind but NetworkPolicy, and custom resources that route requests. */
const kindsWithUnappliedChanges = /^(?!NetworkPolicy)\w+$|^(?:\w+Route|VirtualService)\./;

/** Facts, which are strings, and findings about the subject's pods, their policies and their storage. */
async function podNotes(reader: ClusterReader, subject: Subject, own: Explanation): Promise<(Finding | string)[]> {
  const { kind, object } = subject;
  const policies = kind === 'Service' ? await ingressLimits(reader, object as Service, subject.pods) : undefined;
  const pod = own.state === 'ok' && kind !== 'Namespace' ? subject.pods[0] : undefined;
  const terminating = pod && replicatedKinds.test(kind) ? await terminatingPod(reader, object) : undefined;
  const ignored = terminating && (await ignoredSignal(reader, terminating));

  const notes = [policies];
  const admitsNoClient = typeof policies === 'object';
  if (pod && !admitsNoClient) notes.push(await untranslatedPolicyPort(reader, pod));
  if (pod && kindsWithUnappliedChanges.test(kind)) notes.push(...(await unappliedChanges(reader, subject.pods)));
  notes.push(...(await dataPlacement(reader, subject)));
  if (ignored) notes.push(`The pod ${terminating.metadata.name} is terminating. ${ignored.text} ${ignored.fix.text}`);
  if (pod && programKinds.test(kind)) notes.push(await bufferedOutput(reader, pod));
  return notes.filter((note) => note !== undefined);
}

/** Drops the findings that `summary` or an earlier finding includes, and prefixes the others with their field. */
function distinctFindings(found: readonly Finding[], summary: string): Finding[] {
  const earlier = [summary];
  const distinct: Finding[] = [];
  for (const { field, text, ...rest } of found) {
    const isRepeated = earlier.some((each) => each.includes(text));
    if (!isRepeated) distinct.push({ ...rest, text: field ? `${field}: ${text}` : text });
    earlier.push(text);
  }
  return distinct;
}

/** @param own undefined for a kind without checks */
export async function withWarnings(
  reader: ClusterReader,
  subject: Subject,
  own: Explanation | undefined,
): Promise<Explanation | undefined> {
  const { kind, object } = subject;
  const warnings = await portabilityWarnings(reader, subject);
  if (!own) return warnings[0] && { state: 'ok', warning: true, sentence: warnings[0].text, fix: warnings[0].fix };

  const notes = await podNotes(reader, subject, own);
  const stated = notes.filter((each) => typeof each === 'string');
  const why = stated.length > 0 ? { ...own, facts: [...(own.facts ?? []), ...stated] } : own;
  const found = splitKind(kind).group ? [] : await builtInWarnings(reader, object, why);
  found.push(
    ...notes.filter((each) => typeof each === 'object'),
    ...warnings,
    ...(await chartWarnings(reader, object)),
  );
  for (const addon of await addonDiagnoses(reader, kind)) {
    found.push(...((await addon.warnings?.(reader, object, why, kind)) ?? []));
  }

  const [first, ...rest] = distinctFindings(found, why.sentence);
  if (!first) return why;
  const facts = (findings: Finding[]) => [
    ...findings.map(({ text, fix }) => `${text} ${fix.text}`),
    ...(why.facts ?? []),
  ];
  if (why.state !== 'ok') return { ...why, facts: facts([first, ...rest]) };

  const { text, fix, inTls, unapplied } = first;
  return { ...why, warning: true, sentence: `${why.sentence} ${text}`, fix, inTls, unapplied, facts: facts(rest) };
}
