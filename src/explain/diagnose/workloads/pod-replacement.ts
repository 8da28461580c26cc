// Adapts advice about a pod to its owner: where the spec has to be changed, and how the change reaches the pod.

import { shellQuote } from '../../../base/lib/shell-quote.ts';
import type { Job, Pod } from '../../../kubernetes/api/generated/types.ts';
import { isReady } from '../../../kubernetes/api/helpers/readiness.ts';
import { getControllerOf } from '../../../kubernetes/client/controller/owner-references.ts';
import { withoutAdvice } from '../../causes/cause.ts';
import { type Edit, patchOf } from '../../causes/edit.ts';
import { extendCause } from '../../causes/ranking.ts';
import type { Restart } from '../../causes/restart.ts';
import type { SpecSource } from '../../causes/spec-source.ts';
import { argsOf, type ClusterReader, keyOf } from '../../cluster-reader.ts';
import type { Explanation, ObjectKey } from '../../explanation.ts';
import { field } from '../../observation.ts';
import { conditionOf } from '../conditions.ts';
import { templateChanges, type Workload, workloadsOf } from './pod-template.ts';
import { type Blocker, replacementCauses } from './replacement-causes.ts';

const isOnDelete = ({ spec }: Workload) => spec.updateStrategy?.type === 'OnDelete';

/** The position of a StatefulSet's pod if the partition excludes it from updates. */
export function belowPartition({ metadata }: Pod, { spec }: Workload): number | undefined {
  const ordinal = Number(/\d+$/.exec(metadata.name)?.[0]);
  const index = ordinal - (spec.ordinals?.start ?? 0);
  return index < (spec.updateStrategy?.rollingUpdate?.partition ?? 0) ? index : undefined;
}

const hasRollout = ({ kind }: Workload) => kind === 'Deployment' || kind === 'DaemonSet';

/** Why the owner has not replaced an outdated pod; undefined if it will. */
function findBlocker(pod: Pod, owner: Workload): Blocker | undefined {
  if (owner.kind === 'CronJob') return { type: 'runningJob', job: getControllerOf(pod.metadata)!.name };
  if (owner.spec.paused) return { type: 'paused' };
  if (isOnDelete(owner)) return { type: 'onDelete' };
  const index = belowPartition(pod, owner);
  if (index !== undefined) return { type: 'partition', index };
  if (owner.kind === 'StatefulSet') return { type: 'unreadyPod' };
  return hasRollout(owner) ? undefined : { type: 'noRollout' };
}

function editFor(blocker: Blocker, pod: ObjectKey, owner: ObjectKey): Edit {
  if (blocker.type === 'paused') return patchOf(owner, { spec: { paused: false } });
  if (blocker.type === 'partition')
    return patchOf(owner, { spec: { updateStrategy: { rollingUpdate: { partition: blocker.index } } } });
  const object = blocker.type === 'runningJob' ? { ...pod, kind: 'Job', name: blocker.job } : pod;
  return [{ type: 'delete', object }];
}

function updatePolicyField(pod: Pod, owner: Workload) {
  if (owner.spec.paused) return field(owner, 'spec.paused', true);
  if (owner.spec.updateStrategy) return field(owner, 'spec.updateStrategy', owner.spec.updateStrategy);
  const { kind, name } = getControllerOf(pod.metadata)!;
  return field(pod, 'metadata.ownerReferences', `${kind} ${name}`);
}

/** For a pod that was created from an earlier template. Without a `blocker`, the pod is replaced by itself. */
export async function outdatedPod(reader: ClusterReader, pod: Pod) {
  const owners = await workloadsOf(reader, pod);
  const owner = owners.at(-1);
  const changes = await templateChanges(reader, pod, owners);
  if (!owner || !changes) return undefined;
  // A controller replaces a failed pod anyway, and a failed Job has deleted its pods.
  const isActive = pod.status?.phase !== 'Failed' && !conditionOf(owners[0] as Job, 'Failed');
  const blocker = isActive ? findBlocker(pod, owner) : undefined;
  return replacementCauses.podOutdated({
    object: keyOf(pod),
    owner: keyOf(owner),
    fields: changes.fields,
    blocker,
    edit: blocker && editFor(blocker, keyOf(pod), keyOf(owner)),
    isRollingOut: isActive && !blocker,
    evidence: blocker ? [...changes.evidence, updatePolicyField(pod, owner)] : changes.evidence,
  });
}

export async function specSourceOf(reader: ClusterReader, pod: Pod): Promise<SpecSource> {
  const owner = (await workloadsOf(reader, pod)).at(-1);
  const { metadata } = owner ?? pod;
  const manager = getControllerOf(metadata);
  if (manager) {
    const { kind, name } = manager;
    return { type: kind === 'Node' ? 'staticPod' : 'managed', holder: { kind, name } };
  }
  const release = metadata.annotations?.['meta.helm.sh/release-name'];
  if (release) return { type: 'managed', holder: { kind: 'Helm release', name: release } };
  if (!owner) return { type: 'pod', holder: keyOf(pod) };

  const holder = keyOf(owner);
  if (owner.kind === 'Job') return { type: 'job', holder };
  if (owner.kind === 'CronJob') return { type: 'cronJob', holder };
  if (owner.spec.paused) return { type: 'pausedRollout', holder };
  return { type: hasRollout(owner) && !isOnDelete(owner) ? 'rollout' : 'onDelete', holder };
}

/** Advice about a failing pod is withheld if its template has changed, since it may have been followed already. */
export async function withOwner(reader: ClusterReader, pod: Pod, why: Explanation): Promise<Explanation> {
  if (why.state !== 'stuck') return why;
  const outdated = await outdatedPod(reader, pod);
  if (!outdated) return why.about ? why : { ...why, specSource: await specSourceOf(reader, pod) };

  const { sentence, ruledOut, observations } = why;
  const findings = (why.findings ?? []).map(withoutAdvice);
  const failure: Explanation = { state: 'stuck', sentence, findings, ruledOut, observations };
  // What keeps the pod from being replaced matters more than why the old template failed.
  if (outdated.blocker) return { ...failure, findings: [{ ...outdated, relevance: 'decisive' }, ...findings] };
  const current = extendCause(failure, { ...outdated, relevance: 'onPath' });
  return { ...current, state: outdated.isRollingOut ? 'waiting' : 'stuck', about: outdated.owner };
}

/**
 * Restarts pods so that they read their configuration again. The command covers those that share the first one's owner.
 */
export async function restartPods(reader: ClusterReader, pods: readonly Pod[]): Promise<Restart> {
  const [first] = pods;
  const owner = first && (await workloadsOf(reader, first)).at(-1);
  if (!first || !owner) return { type: 'recreate' };
  const siblings = pods.filter((pod) => getControllerOf(pod.metadata)?.uid === getControllerOf(first.metadata)?.uid);
  // A StatefulSet's rollout stops at a pod that is not ready, and at its partition.
  const rolls =
    owner.kind === 'StatefulSet'
      ? siblings.every((pod) => isReady(pod) && belowPartition(pod, owner) === undefined)
      : hasRollout(owner);
  if (rolls && !owner.spec.paused && !isOnDelete(owner)) return { type: 'rollout', owner: keyOf(owner) };
  return { type: 'delete', owner: keyOf(owner), pods: siblings.map(({ metadata }) => metadata.name) };
}

/** Skips the kubelet's back-off, for a pod whose obstacle is gone. */
export async function retryNow(reader: ClusterReader, pod: Pod): Promise<Restart | undefined> {
  const [owner] = await workloadsOf(reader, pod);
  // A deleted pod counts towards a Job's backoffLimit.
  if (owner)
    return owner.kind === 'Job' ? undefined : { type: 'delete', owner: keyOf(owner), pods: [pod.metadata.name] };
  return getControllerOf(pod.metadata) ? undefined : { type: 'recreate', pod: keyOf(pod) };
}

/** Undefined where the image cannot be changed in place, or a controller would revert the change. */
export async function setImageCommand(reader: ClusterReader, pod: Pod, container: string, image: string) {
  const target = (await workloadsOf(reader, pod)).at(-1) ?? { ...pod, kind: 'Pod' };
  if (getControllerOf(target.metadata) || target.kind === 'Job') return undefined;
  const assignment = shellQuote(`${container}=${image}`);
  return `kubectl set image ${target.kind?.toLowerCase()}/${argsOf(target)} ${assignment}`;
}
