// Turns the state in which an experiment began into an etcd backup for an ordinary cluster.
//
// The new cluster's nodes have no containers yet. Pods therefore stay bound to their nodes but lose their status, and
// start as if they had just been scheduled. Otherwise each would count a restart, and one that may not restart would fail.

import { isObject } from '../../../base/lib/is-object.ts';
import { rackAnnotation } from '../../../cluster/config/config.ts';
import { backupOfEntries } from '../../../cluster/storage/operations.ts';
import type { Node, Pod } from '../../../kubernetes/api/generated/types.ts';
import { formatMicroTime, formatTime, parseTime } from '../../../kubernetes/api/time.ts';
import type { ReplayPlan } from './plan.ts';

/** Events would never expire without their etcd leases, and the others belong to the experiment's processes. */
const transientKey = /^\/registry\/(events|masterleases|leases\/kube-(system|node-lease))\//;
/** Such as creationTimestamp, lastTransitionTime, timeAdded, and `time` in managedFields. */
const timeField = /^time(Added)?$|Time(stamp)?$/;

/** Moves every timestamp in a value by `offsetMs`. */
function shiftTimes(value: unknown, offsetMs: number): void {
  if (Array.isArray(value)) for (const item of value) shiftTimes(item, offsetMs);
  if (!isObject(value)) return;
  for (const [field, child] of Object.entries(value)) {
    if (field === 'labels' || field === 'annotations') continue;
    if (typeof child !== 'string') {
      shiftTimes(child, offsetMs);
      continue;
    }
    const time = timeField.test(field) ? parseTime(child) : undefined;
    const format = child.includes('.') ? formatMicroTime : formatTime;
    if (time !== undefined) value[field] = format(time + offsetMs);
  }
}

function resetPod(pod: Pod): void {
  const { phase, qosClass, conditions = [] } = pod.status ?? {};
  if (!pod.spec.nodeName || phase === 'Failed' || phase === 'Succeeded') return;
  pod.status = {
    phase: 'Pending',
    ...(qosClass && { qosClass }),
    conditions: conditions.filter(({ type }) => type === 'PodScheduled'),
  };
}

function resetNode({ metadata, status }: Node, nodes: ReplayPlan['nodes']): void {
  const rack = nodes.find(({ name }) => name === metadata.name)?.rack;
  if (rack) metadata.annotations = { ...metadata.annotations, [rackAnnotation]: rack };
  // Without a boot ID, the kubelet reports no reboot.
  if (status?.nodeInfo) status.nodeInfo.bootID = '';
}

function restate(value: string, offsetMs: number, nodes: ReplayPlan['nodes']): string {
  const object = JSON.parse(value);
  if (object.kind === 'Pod') resetPod(object);
  if (object.kind === 'Node') resetNode(object, nodes);
  // The spec and data are the user's, and a pod template's hash depends on them.
  shiftTimes([object.metadata, object.status, object.kind === 'Node' && object.spec], offsetMs);
  return JSON.stringify(object);
}

/** At `now`, the objects have the ages that they had in the experiment. */
export function startingBackup({ state, nodes }: Pick<ReplayPlan, 'state' | 'nodes'>, now: number): string {
  const entries = state.entries.filter(({ key }) => !transientKey.test(key));
  return backupOfEntries(entries.map(({ key, value }) => ({ key, value: restate(value, now - state.now, nodes) })));
}
