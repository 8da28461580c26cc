// Decides what becomes of each object that is no workload, task or Service. It is simulated, or it is left out
// because it cannot affect the tested pods and Services, or it makes the result inconclusive.
// Invariant: a kind without a rule makes the result inconclusive.

import type { KubeObject } from '../../../tools/kubectl/object.ts';
import type { NotModelledReason, Scenario } from '../scenario.ts';
import { extensionKinds } from './admission.ts';
import { treatAutoscaler } from './autoscalers.ts';
import { treatCustomResource } from './custom-resources.ts';
import { treatCapacity, treatCsiNode, treatEndpointSlice, treatFlowSchema } from './infrastructure.ts';
import { configuresExtenders } from './scheduler-config.ts';
import { treatNetworking } from './traffic.ts';
import { isBuiltIn } from './workloads.ts';

/** What an object could affect. */
export interface Tested {
  source: Scenario['source'];
  /** The whole input. */
  objects: readonly KubeObject[];
  workloads: readonly KubeObject[];
  services: readonly KubeObject[];
}

export type Treatment =
  /** It is created in the simulation, before the workloads. */
  | 'create'
  /** It cannot affect what is tested, or another part of the scenario accounts for it. */
  | 'omit'
  /** It is left out, and the report lists it. */
  | { reason: NotModelledReason; blocksVerdict: boolean };

type Rule = (object: KubeObject, tested: Tested) => Treatment;

/** They become the scenario's nodes, or supporting-objects.ts copies those that can act on a simulated pod. */
const copiedKinds = [
  'ConfigMap',
  'LimitRange',
  'Namespace',
  'Node',
  'PersistentVolume',
  'PersistentVolumeClaim',
  'PodDisruptionBudget',
  'PriorityClass',
  'ResourceQuota',
  'RuntimeClass',
  'Secret',
  'ServiceAccount',
  'StorageClass',
];

const harmlessKinds = [
  // They only grant access, and simulated containers send no requests.
  ...['CertificateSigningRequest', 'ClusterRole', 'ClusterRoleBinding', 'Role', 'RoleBinding'],
  // They are requests, and are not stored.
  ...['LocalSubjectAccessReview', 'SelfSubjectAccessReview', 'SelfSubjectReview', 'SelfSubjectRulesReview'],
  ...['SubjectAccessReview', 'TokenReview'],
  // They only record something.
  ...['ComponentStatus', 'ControllerRevision', 'Event', 'Lease', 'PodTemplate', 'StorageVersionMigration'],
  // They act only through objects that have rules of their own.
  ...['CustomResourceDefinition', 'IngressClass', 'PriorityLevelConfiguration'],
  // They act only on pods that claim devices, which are not modelled.
  ...['DeviceClass', 'ResourceClaim', 'ResourceClaimTemplate', 'ResourceSlice'],
  // No verdict depends on a Service's IP address.
  ...['IPAddress', 'ServiceCIDR'],
  // They describe a driver, which an assumed one replaces.
  ...['CSIDriver', 'VolumeAttributesClass'],
  // The controller overwrites those of a Service with a selector, and any other Service is not modelled.
  'Endpoints',
];

const rules: Record<string, Rule> = {
  CSINode: treatCsiNode,
  CSIStorageCapacity: treatCapacity,
  EndpointSlice: treatEndpointSlice,
  FlowSchema: treatFlowSchema,

  HorizontalPodAutoscaler: treatAutoscaler,
};

export function treatmentOf(object: KubeObject, tested: Tested): Treatment {
  const networking = treatNetworking(object, tested);
  if (networking) return networking;
  if (!isBuiltIn(object)) return treatCustomResource(object, tested);
  if (configuresExtenders(object)) return { reason: { type: 'schedulerExtenders' }, blocksVerdict: true };
  if (copiedKinds.includes(object.kind) || harmlessKinds.includes(object.kind)) return 'omit';
  // admission.ts decides on these together, because a policy needs its bindings and params.
  if (extensionKinds.includes(object.kind)) return 'omit';
  return rules[object.kind]?.(object, tested) ?? { reason: { type: 'unknownEffect' }, blocksVerdict: true };
}
