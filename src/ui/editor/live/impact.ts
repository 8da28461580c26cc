// What applying a manifest would do to running pods.

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import { qualifiedKind } from '../../../base/lib/qualified-kind.ts';
import type { KubeObject } from '../../state/kube.ts';
import { desiredPods } from '../../views/objects/summary.ts';
import { valuesAt } from '../../views/objects/values-at.ts';
import type { Comparison } from './compare.ts';

export interface Impact {
  effect?: 'replaces pods' | 'restarts containers' | 'rejected';
  text: string;
}

const valueAt = (object: unknown, path: string) => valuesAt(object, path)[0];
const countAt = (object: unknown, path: string) => Number(valueAt(object, path) ?? 0);
const partitionOf = (workload: KubeObject) => countAt(workload, 'spec.updateStrategy.rollingUpdate.partition');
const noReplacement = (reason: string): Impact => ({ text: `No pods will be replaced. ${reason}` });

/** Why a workload's controller leaves outdated pods running. */
function rolloutBlocker(workload: KubeObject, pods: number): string | undefined {
  if (workload.kind?.startsWith('Replica')) return `A ${workload.kind} uses its template only for new pods.`;
  if (valueAt(workload, 'spec.paused')) return 'The Deployment is paused, so the rollout waits until it is resumed.';
  if (valueAt(workload, 'spec.updateStrategy.type') === 'OnDelete')
    return 'With the OnDelete strategy, a pod gets the new template only when you delete it.';
  if (pods === 0) return 'The new template applies to pods that are created later.';
  if (partitionOf(workload) >= pods) return `All existing pods are below the partition (${partitionOf(workload)}).`;
  return undefined;
}

function describeRollout(workload: KubeObject): string {
  if (valueAt(workload, 'spec.strategy.type') === 'Recreate')
    return 'With the Recreate strategy, all old pods stop before new ones start.';
  const partition = partitionOf(workload);
  return `This is a rolling update${partition ? `, which skips pods below the partition (${partition})` : ''}.`;
}

function workloadImpact(live: KubeObject, result: KubeObject, templateChanges: boolean): Impact {
  const [before, after] = [desiredPods(live) ?? 0, desiredPods(result) ?? 0];
  const scaling = before === after ? '' : ` The ${live.kind} scales from ${before} to ${after}.`;
  const pods = Math.min(before, after);
  const updated = countAt(live, live.kind === 'DaemonSet' ? 'status.updatedNumberScheduled' : 'status.updatedReplicas');
  const hasOutdatedPods = updated < Math.max(before, countAt(live, 'status.replicas'));
  const blocker = rolloutBlocker(result, pods);
  const unblocks = !blocker && (rolloutBlocker(live, pods) || partitionOf(result) < partitionOf(live));
  if (!templateChanges && !(unblocks && hasOutdatedPods))
    return noReplacement(`The pod template is unchanged.${scaling}`);
  if (blocker) return noReplacement(blocker + scaling);
  // In an unfinished rollout, some pods may already match the new template.
  const which = hasOutdatedPods ? 'Pods that do not match the template' : 'Pods';
  const cause = templateChanges ? 'the pod template changes' : 'the rollout resumes';
  return {
    effect: 'replaces pods',
    text: `${which} will be replaced, because ${cause}. ${describeRollout(result)}${scaling}`,
  };
}

function updateImpact(live: KubeObject, result: KubeObject): Impact | undefined {
  const changes = (path: string) => !deepEqual(valuesAt(live, path), valuesAt(result, path));
  const kind = qualifiedKind(live);
  switch (kind) {
    case 'Deployment':
    case 'StatefulSet':
    case 'DaemonSet':
    case 'ReplicaSet':
    case 'ReplicationController':
      return workloadImpact(live, result, changes('spec.template'));
    case 'CronJob':
      return noReplacement('Jobs that already exist do not change.');
    case 'Job':
      return changes('spec.suspend') && valueAt(result, 'spec.suspend')
        ? { text: 'Suspending a Job deletes its running pods.' }
        : undefined;
    case 'Pod':
      return changes('spec.containers.image') && valueAt(live, 'status.phase') === 'Running'
        ? {
            effect: 'restarts containers',
            text: 'The pod is not replaced. Containers whose image changes are restarted.',
          }
        : { text: 'The pod is updated in place.' };
    case 'ConfigMap':
    case 'Secret':
      return changes('data') || changes('binaryData')
        ? noReplacement(
            'Mounted files are updated after a delay. Environment variables and subPath mounts keep their old values until the container restarts.',
          )
        : undefined;
    default:
      return kind.includes('.') && changes('spec.template')
        ? { text: `The template changes. The controller of this ${live.kind} decides whether pods are replaced.` }
        : undefined;
  }
}

export function impactOf({ state, live, result, status, error }: Comparison): Impact {
  if (error) return { text: `The manifest cannot be compared with the cluster: ${error}.` };
  if (status)
    return {
      effect: 'rejected',
      text: `The API server would reject this document, so nothing would change.\n${status.message}`,
    };
  if (!live || !result) return { text: 'The object does not exist. Applying creates it.' };
  if (state === 'in sync') return { text: 'The object in the cluster matches this manifest.' };
  return updateImpact(live, result) ?? { text: 'The object is updated in place.' };
}
