// The edits that might remove a cause. None is known to help until it has been tested.
//
// Nothing is proposed whose risk a simulation cannot see: a second pod on the same data, smaller requests, a shorter
// grace period, another start order, or other storage.

import type { Edit } from '../../../explain/causes/edit.ts';
import type { KubeObject } from '../../../tools/kubectl/object.ts';
import type { Cause } from '../causes/cause.ts';
import { type Application, findObject, setFields, simplifyEdit } from './edit.ts';
import { addReadinessProbe, allowStartup, evictSooner, probeSooner, stopFirst, surgeFirst } from './lifecycle-edits.ts';
import { allowPodPort, probeContainerPort, targetContainerPort, targetStatedPort } from './network-edits.ts';
import { anotherNode, moreReplicas, remove, samePriority, schedulingEdits, spreadOut } from './placement-edits.ts';
import {
  addBudget,
  allowOneEviction,
  excludeTask,
  exemptOwnPods,
  keepOne,
  raiseQuota,
  selectIntendedPods,
  unblockBudget,
} from './policy-edits.ts';
import { excludePortless, selectAnyVersion } from './selector-edits.ts';

function editsOf(cause: Cause, application: Application, object: KubeObject): Edit[] {
  const { field = '' } = cause;
  const set = (value: unknown) => setFields(object, { [field]: value });
  switch (cause.type) {
    case 'singleReplica':
    case 'tooFewReplicas':
      return moreReplicas(application, object);
    case 'scaledToZero':
      return [set(1)];
    case 'fewNodes':
    case 'noNodeLeft':
      return anotherNode(application);
    case 'notSpread':
      return spreadOut(application, object);
    case 'confinedToNodes':
    case 'drawnTogether':
      return [remove(object, field)];
    case 'unschedulable':
      return schedulingEdits(application, object, cause);
    case 'preempted':
      return [...anotherNode(application), ...samePriority(application, object, cause.by)];
    case 'recreate':
    case 'maxUnavailable':
      return surgeFirst(object);
    case 'rolloutDeadlock':
      return [stopFirst(object)];
    case 'volumeHeldByOldPod':
      return [setFields(object, { 'spec.strategy': { type: 'Recreate' } })];
    case 'noReadinessProbe':
      return addReadinessProbe(application, object, field);
    case 'livenessKills':
      return allowStartup(object, field);
    case 'lateProbe':
      return [probeSooner(object, field)];
    case 'evictionDelay':
    case 'neverEvicted':
      return evictSooner(object);
    case 'noBudget':
      return [addBudget(application, object)];
    case 'budgetTooLoose':
      return [allowOneEviction(object)];
    case 'budgetBlocks':
      return unblockBudget(application, object);
    case 'overlappingBudgets':
      return keepOne([cause.object, ...cause.others.map((name) => ({ ...cause.object, name }))]);
    case 'conflictingAutoscalers':
      return keepOne([cause.object, cause.other]);
    case 'budgetSelectsNothing':
    case 'serviceSelector':
      return selectIntendedPods(application, object);
    case 'selectsPortlessPods':
      return excludePortless(application, object);
    case 'selectsVersion':
      return [selectAnyVersion(application, object, cause.labels)];
    case 'quota':
      return raiseQuota(object, cause);
    case 'targetPort':
      return targetContainerPort(application, object, field);
    case 'closedPort':
      return targetStatedPort(object, cause);
    case 'probePort':
      return probeContainerPort(object, field);
    case 'policyDeniesPort':
      return allowPodPort(object, cause);
    case 'budgetSelectsTask':
    case 'serviceSelectsTask':
      return excludeTask(application, object, cause.task);
    case 'replicasBesideAutoscaler':
      return [set(undefined)];
    case 'webhookBlocksItself':
      return exemptOwnPods(application, object, cause);
    case 'cycle':
      return /\.(nodeName|tolerationSeconds)$/.test(field) ? [set(undefined)] : [];
    case 'publishNotReadyAddresses':
      return cause.isForPeers ? [] : [set(undefined)];
    case 'localTrafficPolicy':
      return [set('Cluster')];
    default:
      return [];
  }
}

/** In order of preference. Each changes something. */
export function candidatesFor(cause: Cause, application: Application): Edit[] {
  const object = findObject(application, cause.object);
  const edits = object ? editsOf(cause, application, object) : [];
  return edits.map((edit) => simplifyEdit(application, edit)).filter(({ length }) => length > 0);
}
