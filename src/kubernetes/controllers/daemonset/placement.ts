// Computes which daemon pods to create and delete: one per eligible node, or two during a surge. No I/O. Upstream:
// pkg/controller/daemon podsShouldBeOnNode.

import type { Instant } from '../../../base/lib/async/date-steps.ts';
import { pushTo } from '../../../base/lib/maps.ts';
import type { DaemonSet, Node, Pod } from '../../api/generated/types.ts';
import { parseTime } from '../../api/time.ts';
import { isPodAvailable, isPodReady } from '../shared/pods.ts';
import { type Fit, isUpdated, targetNode } from './daemon-pod.ts';

/** Nodes to create a pod on, and pods to delete. */
export interface Changes {
  create: string[];
  remove: Pod[];
}

/** The input to one reconcile of a DaemonSet. */
export interface View {
  set: DaemonSet;
  nodes: readonly Node[];
  /** Keyed by node name. */
  fits: ReadonlyMap<string, Fit>;
  podsByNode: ReadonlyMap<string, Pod[]>;
  /** The hash of the current revision. */
  hash: string;
  now: Instant;
}

/** Groups pods by target node, excluding terminal pods that are being deleted. */
export function groupByNode(pods: readonly Pod[]): Map<string, Pod[]> {
  const out = new Map<string, Pod[]>();
  for (const pod of pods) {
    const ended = pod.status?.phase === 'Succeeded' || pod.status?.phase === 'Failed';
    const node = targetNode(pod);
    if (node === undefined || (ended && pod.metadata.deletionTimestamp)) continue;
    pushTo(out, node, pod);
  }
  for (const each of out.values()) each.sort(byAge);
  return out;
}

/** Scheduled pods first, then oldest first. */
function byAge(a: Pod, b: Pod): number {
  const created = ({ metadata }: Pod) => parseTime(metadata.creationTimestamp ?? '') ?? 0;
  return (
    Number(Boolean(b.spec.nodeName)) - Number(Boolean(a.spec.nodeName)) ||
    created(a) - created(b) ||
    (a.metadata.name < b.metadata.name ? -1 : 1)
  );
}

/** @param ended called for each Failed or Succeeded pod; returns whether it may be replaced now */
export function placePods(view: View, ended: (pod: Pod, node: string) => boolean): Changes {
  const { fits, nodes, podsByNode } = view;
  const changes: Changes = { create: [], remove: [] };
  for (const { metadata } of nodes) {
    const { run, stay } = fits.get(metadata.name)!;
    const nodePods = podsByNode.get(metadata.name);
    if (!nodePods) {
      if (run) changes.create.push(metadata.name);
      continue;
    }
    const left = nodePods.filter((pod) => !pod.metadata.deletionTimestamp);
    if (!stay) {
      changes.remove.push(...left);
      continue;
    }
    const running: Pod[] = [];
    for (const pod of left) {
      const phase = pod.status?.phase;
      if (phase !== 'Failed' && phase !== 'Succeeded') running.push(pod);
      else if (ended(pod, metadata.name)) changes.remove.push(pod);
    }
    changes.remove.push(...surplus(view, running));
  }
  // Unscheduled pods that target a deleted node would stay Pending forever.
  for (const [node, pods] of podsByNode)
    if (!fits.has(node))
      changes.remove.push(...pods.filter((pod) => !pod.spec.nodeName && !pod.metadata.deletionTimestamp));
  return changes;
}

/** All but the oldest pod. A surge keeps the oldest new pod and, until that can take over, the oldest old one. */
function surplus({ set, hash, now }: View, running: readonly Pod[]): Pod[] {
  if (running.length <= 1) return [];
  if (!allowsSurge(set)) return running.slice(1);
  const fresh = running.filter((pod) => isUpdated(set, pod, hash));
  const old = running.filter((pod) => !isUpdated(set, pod, hash));
  const out = [...fresh.slice(1), ...old.slice(1)];
  const [newPod] = fresh;
  const [oldPod] = old;
  if (!newPod || !oldPod) return out;
  if (!isPodReady(oldPod) || isPodAvailable(newPod, set.spec.minReadySeconds ?? 0, now)) out.push(oldPod);
  return out;
}

function allowsSurge({ spec }: DaemonSet): boolean {
  const surge = spec.updateStrategy?.rollingUpdate?.maxSurge ?? 0;
  return spec.updateStrategy?.type === 'RollingUpdate' && surge !== 0 && surge !== '0%';
}
