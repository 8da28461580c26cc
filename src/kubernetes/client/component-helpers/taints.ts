// Which taints a pod tolerates. Upstream: k8s.io/component-helpers/scheduling/corev1.

import type { Taint, Toleration } from '../../api/generated/types.ts';
import { parseInt64 } from '../../api/util/int64.ts';

export function tolerates(toleration: Toleration, taint: Taint): boolean {
  if (toleration.effect && toleration.effect !== taint.effect) return false;
  if (toleration.key && toleration.key !== taint.key) return false;
  const operator = toleration.operator || 'Equal';
  if (operator === 'Exists') return true;
  if (!toleration.key) return false;
  const value = taint.value ?? '';
  if (operator === 'Equal') return (toleration.value ?? '') === value;
  // Comparison of numbers (KEP-5471).
  const bound = parseInt64(toleration.value);
  const actual = parseInt64(value);
  if (bound === undefined || actual === undefined) return false;
  if (operator === 'Lt') return actual < bound;
  return operator === 'Gt' && actual > bound;
}

/** The first taint with one of `effects` that no toleration covers. */
export function findUntoleratedTaint(
  taints: readonly Taint[] = [],
  tolerations: readonly Toleration[] = [],
  effects: readonly string[] = ['NoSchedule', 'NoExecute'],
): Taint | undefined {
  return taints.find(
    (taint) => effects.includes(taint.effect) && !tolerations.some((toleration) => tolerates(toleration, taint)),
  );
}
