// Combines the label and field selectors of a list or watch into one predicate.

import {
  checkFieldSelector,
  type FieldSelector,
  fieldSelectorMatches,
  requiresExactMatch,
  selectableFields,
} from '../../api/selection/fields.ts';
import { type Selector, selectorMatches } from '../../api/selection/labels.ts';
import { qualifiedResource } from '../../api/status.ts';
import type { KubeObject } from '../object.ts';
import type { ResourceInfo } from '../registry/resource.ts';
import type { Strategy } from '../registry/strategy.ts';

export interface Selection {
  /** Selects everything: nothing needs to be parsed. */
  all: boolean;
  /** Set if the selector requires a single metadata.name. */
  name: string | undefined;
  /** Set if the selector requires a single spec.nodeName. */
  node?: string | undefined;
  /** Equal for equivalent selections of a resource. */
  readonly key: string;
  matches(object: KubeObject): boolean;
}

/** Throws BadRequest if the field selector uses a field that this resource does not support. */
export function selectionOf(
  resource: ResourceInfo,
  strategy: Strategy,
  labelSelector: Selector,
  fieldSelector: FieldSelector,
): Selection {
  const resourceName = qualifiedResource(resource.groupResource);
  const extra = resource.selectableFields;
  checkFieldSelector(resourceName, fieldSelector, extra, resource.custom);
  const onlyMetadata = fieldSelector.every(({ field }) => field.startsWith('metadata.'));
  return {
    all: labelSelector.length === 0 && fieldSelector.length === 0,
    name: requiresExactMatch(fieldSelector, 'metadata.name'),
    node: requiresExactMatch(fieldSelector, 'spec.nodeName'),
    get key() {
      return JSON.stringify([labelSelector, fieldSelector]);
    },
    matches(object) {
      if (labelSelector.length > 0 && !selectorMatches(labelSelector, object.metadata.labels)) return false;
      if (fieldSelector.length === 0) return true;
      const { name, namespace } = object.metadata;
      const fields = onlyMetadata
        ? { 'metadata.name': name, 'metadata.namespace': namespace ?? '' }
        : { ...selectableFields(resourceName, object), ...strategy.fields?.(object) };
      return fieldSelectorMatches(fieldSelector, fields);
    },
  };
}
