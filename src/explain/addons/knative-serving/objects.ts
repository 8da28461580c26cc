// Looks up Knative's objects, and explains one from its Ready condition alone.

import { conditionOf, isFailed, isObserved } from '../../../addons/knative-serving/api/conditions.ts';
import { labelKeys } from '../../../addons/knative-serving/api/names.ts';
import type { KnativeObject } from '../../../addons/knative-serving/api/types.ts';
import type { Resource } from '../../../client/index.ts';
import { type ClusterReader, find, type KubeObject } from '../../cluster-reader.ts';
import { type Explanation, namespaceFlag, sentence } from '../../explanation.ts';

export const kindOf = ({ kind, group }: { kind: string; group: string }) => `${kind}.${group}`;

/** Searches the namespace of `sibling`. */
export const findSibling = <T extends KnativeObject>(
  reader: ClusterReader,
  resource: Resource<T>,
  sibling: KubeObject,
  name = '',
) => find<T>(reader, { kind: kindOf(resource), namespace: sibling.metadata.namespace, name });

/** Edits the top-level object, because the controller reverts changes to those that it owns. */
export function editCommand({ kind = '', metadata }: KubeObject): string {
  const { name, namespace, labels = {} } = metadata;
  const service = kind === 'Service' ? name : labels[labelKeys.service];
  const configuration = labels[labelKeys.configuration];
  let target = `${kind.toLowerCase()} ${name}`;
  if (service) target = `ksvc ${service}`;
  else if (configuration) target = `configuration ${configuration}`;
  return `kubectl edit ${target}${namespaceFlag(namespace)}`;
}

export function notReady(object: KnativeObject): Explanation {
  if (!isObserved(object)) {
    return { state: 'waiting', sentence: 'The Knative controller has not processed its latest change yet.' };
  }
  const { reason, message } = conditionOf(object) ?? {};
  let text = 'It is not ready';
  if (reason) text += ` (${reason})`;
  if (message) text += `: ${message}`;
  return {
    state: isFailed(object) ? 'stuck' : 'waiting',
    sentence: sentence(text),
  };
}
