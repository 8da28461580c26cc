// Looks up Knative's objects, and explains one from its Ready condition alone.

import { conditionOf, isFailed, isObserved } from '../../../addons/knative-serving/api/conditions.ts';
import { labelKeys } from '../../../addons/knative-serving/api/names.ts';
import type { KnativeObject } from '../../../addons/knative-serving/api/types.ts';
import type { Resource } from '../../../kubernetes/client/index.ts';
import { type ClusterReader, find, type KubeObject } from '../../cluster-reader.ts';
import { readyField } from '../../diagnose/network/observations.ts';
import type { Explanation, ObjectKey } from '../../explanation.ts';
import { locatedAt } from '../../observation.ts';
import { knativeCauses } from './knative-causes.ts';

export const kindOf = ({ kind, group }: { kind: string; group: string }) => `${kind}.${group}`;

/** Searches the namespace of `sibling`. */
export const findSibling = <T extends KnativeObject>(
  reader: ClusterReader,
  resource: Resource<T>,
  sibling: KubeObject,
  name = '',
) => find<T>(reader, { kind: kindOf(resource), namespace: sibling.metadata.namespace, name });

/** The top-level object, with its kind as kubectl takes it. */
export function ownerOf({ kind = '', metadata: { name, namespace, labels = {} } }: KubeObject): ObjectKey {
  const service = kind === 'Service' ? name : labels[labelKeys.service];
  if (service) return { kind: 'ksvc', namespace, name: service };
  const configuration = labels[labelKeys.configuration];
  return { kind: configuration ? 'configuration' : kind.toLowerCase(), namespace, name: configuration ?? name };
}

/** `who` is the subject of the sentence. */
export function notReady(object: KnativeObject, who = 'It'): Explanation {
  if (!isObserved(object)) {
    return { state: 'waiting', sentence: 'The Knative controller has not processed its latest change yet.' };
  }
  const { reason, message } = conditionOf(object) ?? {};
  const state = isFailed(object) ? 'stuck' : 'waiting';
  const text = reason ? `${who} is not ready (${reason})` : `${who} is not ready`;
  if (!message) return { state, sentence: `${text}.` };
  const owner = state === 'stuck' && object.kind === 'Revision' ? ownerOf(object) : undefined;
  const reported = knativeCauses.knativeConditionFailed({
    ...locatedAt(readyField(object)),
    message,
    owner,
    relevance: 'onPath',
  });
  return { state, sentence: `${text}:`, findings: [reported] };
}
