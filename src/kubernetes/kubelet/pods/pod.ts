// Pod helpers shared across the kubelet.

import { fnvOffsetBasis, fnvPrime } from '../../../base/lib/encoding/fnv.ts';
import type { Container, EphemeralContainer, Pod } from '../../api/generated/types.ts';
import { isPodTerminal } from '../../api/helpers/phase.ts';
import { jsonEqual } from '../status/json-equal.ts';

const systemCriticalPriority = 2_000_000_000;
const defaultGraceSeconds = 30;

/** Marks a mirror pod, which represents a static pod in the API. */
export const mirrorAnnotation = 'kubernetes.io/config.mirror';
/** The hash of a static pod's manifest, which is also its UID. */
export const hashAnnotation = 'kubernetes.io/config.hash';

export const isStaticPod = ({ metadata: { uid = '', annotations } }: Pod): boolean =>
  annotations?.[hashAnnotation] === uid;

export const isMirrorPod = ({ metadata: { annotations } }: Pod): boolean =>
  annotations?.[mirrorAnnotation] !== undefined && annotations[hashAnnotation] !== undefined;

export const podKey = ({ metadata }: Pod): string => `${metadata.namespace}/${metadata.name}`;

/** "web_default(uid)": how kubelet messages name a pod. */
export function formatPod(pod: Pod): string {
  const { name, namespace, uid } = pod.metadata;
  return `${name}_${namespace}(${uid})`;
}

export type ContainerKind = 'container' | 'init' | 'ephemeral';

export interface NamedContainer {
  container: Container;
  kind: ContainerKind;
}

export function* allContainers(pod: Pod): Generator<NamedContainer> {
  for (const container of pod.spec?.initContainers ?? []) yield { container, kind: 'init' };
  for (const container of pod.spec?.containers ?? []) yield { container, kind: 'container' };
  for (const container of pod.spec?.ephemeralContainers ?? [])
    yield { container: asContainer(container), kind: 'ephemeral' };
}

/** Ephemeral containers have the fields of containers and one more. */
export function asContainer(ephemeral: EphemeralContainer): Container {
  return ephemeral;
}

export function findSpecContainer(pod: Pod, name: string): NamedContainer | undefined {
  for (const entry of allContainers(pod)) if (entry.container.name === name) return entry;
  return undefined;
}

/** Init containers with restartPolicy Always run beside the others: sidecars. */
export function isRestartableInit(container: Container): boolean {
  return container.restartPolicy === 'Always';
}

/** "spec.containers{web}": Event.involvedObject.fieldPath. */
export function containerFieldPath(pod: Pod, name: string): string {
  const kind = findSpecContainer(pod, name)?.kind ?? 'container';
  const list = { container: 'containers', init: 'initContainers', ephemeral: 'ephemeralContainers' }[kind];
  return `spec.${list}{${name}}`;
}

/** Whether the container's restartPolicy, or else the pod's, restarts it after a failure. */
export function restartsOnFailure(pod: Pod, container?: Container): boolean {
  return (container?.restartPolicy ?? pod.spec?.restartPolicy ?? 'Always') !== 'Never';
}

/** Hashes the name and image; a container restarts when its hash changes. Upstream: HashContainer. */
export function hashContainer(container: Container): string {
  let hash = fnvOffsetBasis;
  for (const c of JSON.stringify([container.name, container.image ?? '']))
    hash = Math.imul(hash ^ c.charCodeAt(0), fnvPrime);
  return (hash >>> 0).toString(16);
}

/** Critical pods are never rejected or evicted because of node pressure. Upstream: IsCriticalPod. */
export function isCritical(pod: Pod): boolean {
  const { metadata, spec } = pod;
  if (isStaticPod(pod)) return true;
  return metadata.annotations?.[mirrorAnnotation] !== undefined || (spec?.priority ?? 0) >= systemCriticalPriority;
}

/** In seconds: the deletion's, else the spec's, else 30. After a force deletion, containers still get the spec's. */
export function gracePeriodOf(pod: Pod): number {
  return pod.metadata.deletionGracePeriodSeconds || (pod.spec?.terminationGracePeriodSeconds ?? defaultGraceSeconds);
}

/** Whether an update needs no sync. Never true with readiness gates, which other components set in the status. */
export function hasSameDesiredState({ metadata: before }: Pod, pod: Pod): boolean {
  const { generation, deletionTimestamp, labels, annotations } = pod.metadata;
  return (
    !isPodTerminal(pod) &&
    !pod.spec.readinessGates &&
    generation === before.generation &&
    deletionTimestamp === undefined &&
    jsonEqual(labels, before.labels) &&
    jsonEqual(annotations, before.annotations)
  );
}
