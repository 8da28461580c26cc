// Combines the label and field selectors of a list or watch into one predicate.

import { portabilityHint } from '../../api/portability.ts';
import { type FieldSelector, fieldLabelError, fieldReader, requiresExactMatch } from '../../api/selection/fields.ts';
import { type Selector, selectorMatches } from '../../api/selection/labels.ts';
import { newBadRequest, qualifiedResource } from '../../api/status.ts';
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
  warnings: Set<string>,
): Selection {
  const name = qualifiedResource(resource.groupResource);
  const terms = fieldSelector.map(({ field, operator, value }) => {
    const declared = resource.selectableFields.includes(field);
    const read = declared ? (object: KubeObject) => strategy.fields?.(object)[field] : fieldReader(name, field);
    const error = declared ? undefined : fieldLabelError({ ...resource, name }, field);
    if (!read) throw newBadRequest(error ?? '');
    if (error) warnings.add(portabilityHint(error));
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
