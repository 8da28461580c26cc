// Knative's conditions: Ready summarizes a fixed set of dependent conditions, and any others are informational.
// Upstream: knative.dev/pkg/apis ConditionSet.

import { rfc3339 } from '../../../base/env/clock.ts';
import type { Condition, KnativeObject } from './types.ts';

export type State = Pick<Condition, 'status' | 'reason' | 'message'>;

export const satisfied: State = { status: 'True' };
export const failed = (reason: string, message?: string): State => ({ status: 'False', reason, message });
export const pending = (reason?: string, message?: string): State => ({ status: 'Unknown', reason, message });

export const conditionOf = (object: KnativeObject | undefined, type = 'Ready'): Condition | undefined =>
  object?.status?.conditions?.find((condition) => condition.type === type);

/** Whether the status describes the current spec. */
export const isObserved = ({ metadata, status }: KnativeObject) => status?.observedGeneration === metadata.generation;
export const isReady = (object: KnativeObject) => isObserved(object) && conditionOf(object)?.status === 'True';
export const isFailed = (object: KnativeObject) => isObserved(object) && conditionOf(object)?.status === 'False';

/**
 * The object's next conditions, sorted by type. Unless `dependents` includes Ready, Ready copies the first False
 * dependent, or else the first Unknown one. A condition that has not changed keeps its transition time.
 */
export function nextConditions(
  object: KnativeObject,
  now: number,
  dependents: Record<string, State>,
  informational: Record<string, State> = {},
): Condition[] {
  const first = (status: State['status']) => Object.values(dependents).find((state) => state.status === status);
  const states = { Ready: first('False') ?? first('Unknown') ?? satisfied, ...dependents, ...informational };
  return Object.entries(states)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([type, { status, reason = '', message = '' }]) => {
      const old = conditionOf(object, type);
      if (old?.status === status && (old.reason ?? '') === reason && (old.message ?? '') === message) return old;
      return {
        type,
        status,
        ...(reason && { reason }),
        ...(message && { message }),
        ...(type in informational && { severity: 'Info' }),
        lastTransitionTime: rfc3339(now),
      };
    });
}
