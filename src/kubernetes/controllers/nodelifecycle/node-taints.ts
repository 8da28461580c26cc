// Derives taints from node conditions. Upstream: pkg/controller/nodelifecycle, pkg/util/taints, core/v1
// well_known_taints.go.

import type { Node, Taint } from '../../api/generated/types.ts';
import { findCondition } from '../../client/conditions.ts';

const notReadyTaint = 'node.kubernetes.io/not-ready';
const unreachableTaint = 'node.kubernetes.io/unreachable';
const unschedulableTaint = 'node.kubernetes.io/unschedulable';

const conditionTaints = [
  { type: 'Ready', status: 'False', taint: notReadyTaint },
  { type: 'Ready', status: 'Unknown', taint: unreachableTaint },
  { type: 'MemoryPressure', status: 'True', taint: 'node.kubernetes.io/memory-pressure' },
  { type: 'DiskPressure', status: 'True', taint: 'node.kubernetes.io/disk-pressure' },
  { type: 'NetworkUnavailable', status: 'True', taint: 'node.kubernetes.io/network-unavailable' },
  { type: 'PIDPressure', status: 'True', taint: 'node.kubernetes.io/pid-pressure' },
];
const managedNoSchedule = new Set([...conditionTaints.map(({ taint }) => taint), unschedulableTaint]);

/** Syncs the NoSchedule taints for node conditions and cordoning, preserving other taints. */
export function withNoScheduleTaints(node: Node, now: string): Taint[] {
  const wanted = conditionTaints
    .filter(({ type, status }) => findCondition(node.status?.conditions, type)?.status === status)
    .map(({ taint }) => taint);
  if (node.spec?.unschedulable) wanted.push(unschedulableTaint);
  const taints = node.spec?.taints ?? [];
  const isManaged = (taint: Taint) => taint.effect === 'NoSchedule' && managedNoSchedule.has(taint.key);
  const retained = taints.filter((taint) => !isManaged(taint) || wanted.includes(taint.key));
  const present = new Set(retained.filter(isManaged).map(({ key }) => key));
  const added = wanted.filter((key) => !present.has(key)).map((key) => ({ key, effect: 'NoSchedule', timeAdded: now }));
  return [...retained, ...added];
}

/** Sets the not-ready or unreachable NoExecute taint according to `ready`, or removes both. */
export function withNoExecuteTaints(node: Node, ready: string, now: string): Taint[] {
  const wanted = conditionTaints.find(({ type, status }) => type === 'Ready' && status === ready)?.taint;
  const taints = node.spec?.taints ?? [];
  const isManaged = ({ key, effect }: Taint) =>
    effect === 'NoExecute' && (key === notReadyTaint || key === unreachableTaint);
  const retained = taints.filter((taint) => !isManaged(taint) || taint.key === wanted);
  if (wanted === undefined || retained.some(isManaged)) return retained;
  return [...retained, { key: wanted, effect: 'NoExecute', timeAdded: now }];
}

export function sameTaints(a: readonly Taint[], b: readonly Taint[]): boolean {
  const text = (taints: readonly Taint[]) =>
    taints.map(({ key, value, effect }) => `${key}=${value ?? ''}:${effect}`).sort();
  return text(a).join() === text(b).join();
}
