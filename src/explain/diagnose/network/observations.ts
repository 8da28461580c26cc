// The observations and parts of causes that the checks of Services, policies and routes have in common.

import { shellQuote } from '../../../base/lib/shell-quote.ts';
import type { Pod, Service } from '../../../kubernetes/api/generated/types.ts';
import { formatLabels } from '../../../kubernetes/api/selection/labels.ts';
import type { Cause } from '../../causes/cause.ts';
import type { KubeObject } from '../../cluster-reader.ts';
import type { ObjectKey } from '../../explanation.ts';
import { formatList, namespaceFlag } from '../../explanation.ts';
import type { FieldObservation, Observation } from '../../observation.ts';
import { field, locatedAt, record } from '../../observation.ts';

export const labelsField = (object: KubeObject) =>
  field(object, 'metadata.labels', formatLabels(object.metadata.labels ?? {}) || undefined);

export const selectorField = (service: Service) =>
  field(service, 'spec.selector', formatLabels(service.spec.selector ?? {}) || undefined);

export const portsField = (service: Service) => field(service, 'spec.ports', service.spec.ports);

interface Condition {
  type: string;
  status: string;
  reason?: string | undefined;
  message?: string | undefined;
}

/** `parent`: the field that has the list of conditions. */
export function conditionField(object: KubeObject, { type, status, reason, message }: Condition, parent = 'status') {
  const details = [reason, message].filter(Boolean).join(': ');
  return field(object, `${parent}.conditions[${type}]`, details ? `${status} (${details})` : status);
}

export function readyField(object: KubeObject & { status?: { conditions?: readonly Condition[] } }) {
  const ready = object.status?.conditions?.find(({ type }) => type === 'Ready');
  return ready ? conditionField(object, ready) : field(object, 'status.conditions[Ready]', undefined);
}

const maxListed = 8;

/** The evidence that an object is missing: those that exist. Without a namespace, the list is the cluster's. */
export function objectList(resource: string, namespace: string | undefined, objects: readonly KubeObject[]) {
  const names = objects.map(({ metadata }) => metadata.name);
  const scope = namespace ? `The namespace ${namespace}` : 'The cluster';
  const listed = names.length > 0 ? `these ${resource}: ${formatList(names, maxListed)}` : `no ${resource}`;
  const command = `kubectl get ${resource.toLowerCase()}${namespace ? namespaceFlag(namespace) : ''}`;
  return record(undefined, `${scope} has ${listed}.`, command);
}

export const argsAt = ({ name, namespace }: ObjectKey) => `${shellQuote(name)}${namespaceFlag(namespace)}`;

export const showLabels = ({ namespace }: ObjectKey) => `kubectl get pods${namespaceFlag(namespace)} --show-labels`;

export const createdAt = ({ metadata }: KubeObject) => Date.parse(metadata.creationTimestamp ?? '') || undefined;

/** When the last of these pods stopped being ready, or was created. */
export function unreadySince(pods: readonly Pod[]): number | undefined {
  const changeOf = ({ status }: Pod) => status?.conditions?.find(({ type }) => type === 'Ready')?.lastTransitionTime;
  return Math.max(0, ...pods.map((pod) => Date.parse(changeOf(pod) ?? '') || createdAt(pod) || 0)) || undefined;
}

/** A defect in a field cannot be older than its object. */
export const defectIn = (object: KubeObject, first: FieldObservation, ...more: Observation[]) => ({
  ...locatedAt(first, ...more),
  since: createdAt(object),
});

/** The fields of a cause that only says how `because` shows itself, and so ranks like it. */
export function effectOf(because: Cause) {
  const { basis, relevance, transient, resolved, obstacle, since } = because;
  return { basis, relevance, transient, resolved, obstacle, since, because };
}

/** The patch that turns one set of labels into another. */
export const labelsPatch = (from: Record<string, string>, to: Record<string, string>) => ({
  ...Object.fromEntries(Object.keys(from).map((key) => [key, null])),
  ...to,
});
