// Diagnoses a pod. Lifecycle stages are checked from last to first, and the first match is reported.

import { elapsedSince } from '../../../base/lib/async/date-steps.ts';
import type { Node, Pod, Taint } from '../../../kubernetes/api/generated/types.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import { secondsOnNode, untilEviction } from '../../../kubernetes/controllers/tainteviction/toleration.ts';
import { stuckOn } from '../../causes/ranking.ts';
import { type ClusterReader, find } from '../../cluster-reader.ts';
import { type Explanation, formatDuration } from '../../explanation.ts';
import { staysOnNode } from '../../faults/effects.ts';
import { field, locatedAt } from '../../observation.ts';
import { explainDeletion } from '../deletion.ts';
import { explainPodNetwork, lacksPodNetwork } from '../network/pod-network.ts';
import { explainRemoval } from '../node.ts';
import { explainUnscheduled } from '../scheduling/pod-scheduling.ts';
import { explainAbsentDockerNode, isAbsentDockerNode } from '../storage/location.ts';
import { withOwner } from '../workloads/pod-replacement.ts';
import { revisedByChanges } from './changed-inputs.ts';
import { explainContainer } from './container.ts';
import { type ContainerDiagnosis, combineFailures, containersOf } from './container-list.ts';
import { podCauses } from './pod-causes.ts';
import { ignoredSignal } from './process.ts';
import { explainReadiness } from './readiness.ts';

export async function explainPod(reader: ClusterReader, pod: Pod): Promise<Explanation> {
  if (pod.metadata.deletionTimestamp) return explainLeaving(reader, pod);
  return withOwner(reader, pod, await explainStatus(reader, pod));
}

async function explainStatus(reader: ClusterReader, pod: Pod): Promise<Explanation> {
  const { spec, status = {} } = pod;
  if (status.phase === 'Succeeded') {
    return { state: 'ok', sentence: 'It has completed: its containers exited with code 0.' };
  }
  if (status.phase === 'Failed') return explainFailed(reader, pod);
  if (!spec.nodeName) return explainUnscheduled(reader, pod);
  const node = await find<Node>(reader, { kind: 'Node', name: spec.nodeName });
  if (!node) {
    return {
      state: 'waiting',
      sentence: `Its nodeName is ${spec.nodeName}, and there is no such node; the pod will be deleted.`,
    };
  }

  if (isAbsentDockerNode(reader, node)) return explainAbsentDockerNode(node, { isOfPod: true });
  const hasNoNetwork = lacksPodNetwork(node);
  if (hasNoNetwork && !spec.hostNetwork && status.phase === 'Pending') {
    return explainPodNetwork(reader, node, `It cannot start, because its node ${spec.nodeName} has no pod network`);
  }
  if (!isReady(node) && !hasNoNetwork) {
    return {
      state: 'waiting',
      sentence: `Its node ${spec.nodeName} is not Ready, so the pod's status may be out of date. ${describeEviction(reader, pod, node)}`,
      observations: [readyField(spec.nodeName, node), field(pod, 'spec.tolerations', spec.tolerations)],
      about: { kind: 'Node', name: spec.nodeName },
    };
  }
  if (pod.metadata.name === `etcd-${spec.nodeName}`) {
    for (const process of reader.processes) {
      const host = await reader.hostOf?.(process.name);
      if (host?.name !== spec.nodeName) continue;
      const removal = explainRemoval(spec.nodeName, process, reader.processes);
      if (removal) return stuckOn(removal);
    }
  }
  const failures = await diagnoseContainers(reader, pod);
  for (const each of failures) each.why = await revisedByChanges(reader, each.of, each.why);
  return combineFailures(failures) ?? explainReadiness(reader, pod);
}

function readyField(name: string, node: Node | undefined) {
  const ready = node?.status?.conditions?.find(({ type }) => type === 'Ready');
  return field({ kind: 'Node', name }, 'status.conditions[Ready].status', ready?.status);
}

/** When the pod is evicted from a node that is not ready. */
function describeEviction(reader: ClusterReader, pod: Pod, node: Node): string {
  if (staysOnNode(pod)) return 'Static and DaemonSet pods are not evicted.';
  const taints = node.spec?.taints?.filter(({ effect }) => effect === 'NoExecute') ?? [];
  const replaced = 'and replaced only if it has a controller';
  if (taints.length === 0) return `It is evicted once the node is tainted and its toleration expires, ${replaced}.`;
  const age = ({ timeAdded = '' }: Taint) => elapsedSince(Date.parse(timeAdded), reader.instant) || 0;
  const leftMs = untilEviction(taints, (taint) => secondsOnNode(pod.spec.tolerations, taint), age);
  if (leftMs === undefined) return "It tolerates the node's taints without a time limit, so it is not evicted.";
  return `It is evicted when its toleration expires in ${formatDuration(leftMs)}, ${replaced}.`;
}

async function diagnoseContainers(reader: ClusterReader, pod: Pod): Promise<ContainerDiagnosis[]> {
  const found: ContainerDiagnosis[] = [];
  for (const of of containersOf(pod)) {
    const why = await explainContainer(reader, of);
    if (why) found.push({ of, why });
  }
  return found;
}

const rejectionPrefix = 'Pod was rejected: ';

async function explainFailed(reader: ClusterReader, pod: Pod): Promise<Explanation> {
  const { reason, message } = pod.status ?? {};
  const status = field(pod, 'status.message', message);
  const reported = { ...locatedAt(status), message: message ?? '' };
  if (reason === 'Evicted' && message) return stuckOn(podCauses.podEvicted(reported));
  if (reason === 'DeadlineExceeded') {
    const deadline = field(pod, 'spec.activeDeadlineSeconds', pod.spec.activeDeadlineSeconds);
    return stuckOn(podCauses.podDeadlineExceeded(locatedAt(deadline, status)));
  }
  // The kubelet runs its own admission checks, and a rejected pod is not rescheduled.
  if (message?.startsWith(rejectionPrefix)) {
    const rejection = { node: pod.spec.nodeName ?? '', message: message.slice(rejectionPrefix.length) };
    return stuckOn(podCauses.podRejectedByKubelet({ ...reported, ...rejection }));
  }
  const failures = await diagnoseContainers(reader, pod);
  const combined = combineFailures(failures.map(({ of, why }) => ({ of, why: { ...why, state: 'stuck' } })));
  if (combined) return combined;
  if (message) return stuckOn(podCauses.podFailureReported(reported));
  return { state: 'stuck', sentence: reason ? `It has failed (${reason}).` : 'It has failed.' };
}

async function explainLeaving(reader: ClusterReader, pod: Pod): Promise<Explanation> {
  const deletion = explainDeletion(pod);
  if (deletion) return deletion;
  const { nodeName } = pod.spec;
  const { deletionTimestamp = '' } = pod.metadata;
  const deadline = field(pod, 'metadata.deletionTimestamp', deletionTimestamp);
  const node = await find<Node>(reader, { kind: 'Node', name: nodeName ?? '' });
  if (nodeName && !(node && isReady(node))) {
    return stuckOn(
      podCauses.podDeletionUnconfirmed({ ...locatedAt(deadline, readyField(nodeName, node)), node: nodeName }),
    );
  }
  const ignored = await ignoredSignal(reader, pod);
  const leftMs = Date.parse(deletionTimestamp) - reader.now;
  const until = leftMs > 0 ? ` and will be killed when the grace period ends in ${formatDuration(leftMs)}` : '';
  return {
    state: 'waiting',
    sentence: `It is Terminating: its containers are shutting down${until}.`,
    findings: ignored ? [ignored] : [],
    observations: [deadline],
  };
}
