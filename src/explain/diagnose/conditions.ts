// Reads the conditions in an object's status, also as evidence.

import { findCondition } from '../../kubernetes/client/conditions.ts';
import type { KubeObject } from '../cluster-reader.ts';
import { type FieldObservation, field } from '../observation.ts';

export interface Condition {
  type: string;
  status: string;
  reason?: string;
  message?: string;
  lastTransitionTime?: string;
}

export const conditionOf = <T extends Condition>(
  { status }: { status?: { conditions?: readonly T[] } },
  type: string,
) => findCondition(status?.conditions, type);

/** Its value reads "False (Reason): message". */
export function conditionField(object: KubeObject, { type, status, reason, message }: Condition): FieldObservation {
  const state = reason ? `${status} (${reason})` : status;
  return field(object, `status.conditions[${type}]`, message ? `${state}: ${message}` : state);
}
