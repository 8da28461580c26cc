// Ranks pods for deletion on scale-down. Upstream: pkg/controller ActivePodsWithRanks.
// Criteria, in order: unscheduled; Pending, Unknown, Running; not ready; lower deletion cost; more related pods on the
// node; ready more recently (on a logarithmic scale, ties by UID); more restarts; created more recently (likewise).

import type { Pod } from '../../api/generated/types.ts';
import { parseTime } from '../../api/time.ts';
import { isPodActive, isPodReady, maxRestarts, readySince } from '../shared/pods.ts';

const deletionCostAnnotation = 'controller.kubernetes.io/pod-deletion-cost';
const integerSyntax = /^-?[0-9]+$/;

/** Picks `count` pods to delete. `related` (the candidates and their siblings) gives the pod count per node. */
export function podsToDelete(candidates: readonly Pod[], related: readonly Pod[], count: number, now: number): Pod[] {
  if (count >= candidates.length) return [...candidates];
  const perNode = new Map<string, number>();
  for (const pod of related) {
    if (!isPodActive(pod)) continue;
    const node = pod.spec.nodeName ?? '';
    perNode.set(node, (perNode.get(node) ?? 0) + 1);
  }
  const rank = (pod: Pod) => perNode.get(pod.spec.nodeName ?? '') ?? 0;
  return [...candidates].sort((a, b) => comparePods(a, b, rank, now)).slice(0, count);
}

/** Negative if `a` should be deleted first. */
export function comparePods(a: Pod, b: Pod, rank: (pod: Pod) => number, now: number): number {
  return (
    schedulingOrder(a) - schedulingOrder(b) ||
    phaseOrder(a) - phaseOrder(b) ||
    readinessOrder(a) - readinessOrder(b) ||
    deletionCost(a) - deletionCost(b) ||
    rank(b) - rank(a) ||
    (isPodReady(a) ? compareAges(a, b, readySince, now) : 0) ||
    maxRestarts(b) - maxRestarts(a) ||
    compareAges(a, b, (pod) => parseTime(pod.metadata.creationTimestamp ?? ''), now)
  );
}

const schedulingOrder = (pod: Pod) => (pod.spec.nodeName ? 1 : 0);
const readinessOrder = (pod: Pod) => (isPodReady(pod) ? 1 : 0);

const phases: Record<string, number> = { Pending: 0, Unknown: 1, Running: 2 };

function phaseOrder(pod: Pod): number {
  return phases[pod.status?.phase ?? 'Pending'] ?? 0;
}

function deletionCost(pod: Pod): number {
  const text = pod.metadata.annotations?.[deletionCostAnnotation] ?? '0';
  return integerSyntax.test(text) ? Number(text) : 0;
}

function compareAges(a: Pod, b: Pod, timeOf: (pod: Pod) => number | undefined, now: number): number {
  const first = timeOf(a);
  const second = timeOf(b);
  if (first === second) return 0;
  // A time that is not known counts as the oldest.
  if (first === undefined) return 1;
  if (second === undefined) return -1;
  const difference = magnitude(now - first) - magnitude(now - second);
  if (difference !== 0) return difference;
  return (a.metadata.uid ?? '') < (b.metadata.uid ?? '') ? -1 : 1;
}

/** Buckets ages by log2, so that pods of similar age tie and the newest is not always the one deleted. */
function magnitude(milliseconds: number): number {
  return milliseconds <= 0 ? -1 : Math.floor(Math.log2(milliseconds));
}
