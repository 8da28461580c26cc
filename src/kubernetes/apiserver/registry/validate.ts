// Validates an object as the type in which it is stored.

import type { FieldErrorList } from '../../api/field-error.ts';
import { validateCreate, validateStatusUpdate, validateUpdate } from '../../api/validation/index.ts';
import type { KubeObject } from '../object.ts';
import type { ResourceInfo } from './resource.ts';

// Storage types that differ from the served type.
const storedTypes: Record<string, string> = {
  HorizontalPodAutoscaler: 'V2HorizontalPodAutoscaler',
  EventsV1Event: 'CoreV1Event',
};

/** Validates a create or, given `old`, an update through `endpoint`. */
export function validate(
  resource: ResourceInfo,
  object: KubeObject,
  old?: KubeObject,
  endpoint: 'main' | 'status' = 'main',
): FieldErrorList {
  const type = storedTypes[resource.type] ?? resource.type;
  if (!old) return validateCreate(type, object, resource.namespaced);
  const check = endpoint === 'status' ? validateStatusUpdate : validateUpdate;
  return check(type, object, old, resource.namespaced);
}
