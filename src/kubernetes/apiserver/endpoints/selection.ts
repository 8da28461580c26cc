// Combines the label and field selectors of a list or watch into one predicate.

import { type FieldSelector, fieldReader, requiresExactMatch } from '../../api/selection/fields.ts';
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
  const name = qualifiedResource(resource.groupResource);
  const terms = fieldSelector.map(({ field, operator, value }) => {
    const declared = resource.selectableFields.includes(field);
    const read = declared
      ? (object: KubeObject) => strategy.fields?.(object)[field]
      : fieldReader({ ...resource, name }, field);
    return (object: KubeObject) => (operator === '=' ? read(object) === value : read(object) !== value);
  });
  return {
    all: labelSelector.length === 0 && fieldSelector.length === 0,
    name: requiresExactMatch(fieldSelector, 'metadata.name'),
    node: requiresExactMatch(fieldSelector, 'spec.nodeName'),
    get key() {
      return JSON.stringify([labelSelector, fieldSelector]);
    },
    matches(object) {
      if (labelSelector.length > 0 && !selectorMatches(labelSelector, object.metadata.labels)) return false;
      return terms.every((holds) => holds(object));
    },
  };
}
