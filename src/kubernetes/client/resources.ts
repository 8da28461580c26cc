// A typed constant for each resource that components use, from which URLs and informers are built.
//
// Invariant: `apiVersion` and `kind` match the API server's single objects. List items lack them, so the client adds
// them.

import type {
  APIService,
  ClusterRole,
  ClusterRoleBinding,
  ConfigMap,
  ControllerRevision,
  CoreV1Event,
  CronJob,
  CSIDriver,
  CSINode,
  CustomResourceDefinition,
  DaemonSet,
  Deployment,
  DeviceClass,
  EndpointSlice,
  Endpoints,
  EventsV1Event,
  Ingress,
  IngressClass,
  Job,
  Lease,
  Namespace,
  NetworkPolicy,
  Node,
  ObjectMeta,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  PodDisruptionBudget,
  ReplicaSet,
  ReplicationController,
  ResourceClaimTemplate,
  ResourceQuota,
  ResourceSlice,
  ResourceV1ResourceClaim,
  Role,
  RoleBinding,
  RuntimeClass,
  Secret,
  Service,
  ServiceAccount,
  StatefulSet,
  StorageClass,
  V1beta1StorageVersionMigration,
  V2HorizontalPodAutoscaler,
  ValidatingAdmissionPolicy,
  VolumeAttachment,
} from '../api/generated/types.ts';

/** The fields common to all Kubernetes objects. */
export interface KubernetesObject {
  apiVersion?: string;
  kind?: string;
  metadata: ObjectMeta;
}

/** A resource as discovery names it, with the type of its objects. */
export interface Resource<T extends KubernetesObject = KubernetesObject> {
  /** "" for the core group. */
  readonly group: string;
  readonly version: string;
  /** Plural, as in URLs: "deployments". */
  readonly resource: string;
  readonly kind: string;
  readonly namespaced: boolean;
  /** Never set: ties T to the constant. */
  readonly type?: T;
}

/** A new object: the server fills in what is missing. */
export type Draft<T extends KubernetesObject> = Omit<T, 'apiVersion' | 'kind' | 'metadata'> & {
  apiVersion?: string;
  kind?: string;
  metadata: Partial<ObjectMeta>;
};

/** Derives the plural from the kind, like apimachinery's UnsafeGuessKindToResource. */
function resource<T extends KubernetesObject>(apiVersion: string, kind: string, namespaced = true): Resource<T> {
  const [version = '', group = ''] = apiVersion.split('/').reverse();
  const plural = kind === 'Endpoints' ? kind : `${kind.replace(/s$/, 'se').replace(/y$/, 'ie')}s`;
  return { group, version, resource: plural.toLowerCase(), kind, namespaced };
}

/** "v1", "apps/v1". */
export function apiVersionOf(of: Resource): string {
  return of.group === '' ? of.version : `${of.group}/${of.version}`;
}

/** "pods", "deployments.apps": upstream's GroupResource.String(). */
export function groupResource(of: Resource): string {
  return of.group === '' ? of.resource : `${of.resource}.${of.group}`;
}

/** An object of a list or a watch with its kind and apiVersion filled in; the same object if it has them. */
export function withKind<T extends KubernetesObject>(of: Resource<T>, object: T): T {
  const isPartial = object.kind === 'PartialObjectMetadata';
  if (object.kind !== undefined && object.apiVersion !== undefined && !isPartial) return object;
  return { ...object, apiVersion: apiVersionOf(of), kind: of.kind };
}

/** A value for the `namespaced` parameter. */
const clusterScoped = false;

export const pods = resource<Pod>('v1', 'Pod');
export const nodes = resource<Node>('v1', 'Node', clusterScoped);
export const namespaces = resource<Namespace>('v1', 'Namespace', clusterScoped);
export const services = resource<Service>('v1', 'Service');
export const endpoints = resource<Endpoints>('v1', 'Endpoints');
export const configMaps = resource<ConfigMap>('v1', 'ConfigMap');
export const secrets = resource<Secret>('v1', 'Secret');
export const serviceAccounts = resource<ServiceAccount>('v1', 'ServiceAccount');
export const events = resource<CoreV1Event>('v1', 'Event');
/** The events.k8s.io view of the same Events. */
export const seriesEvents = resource<EventsV1Event>('events.k8s.io/v1', 'Event');
export const resourceQuotas = resource<ResourceQuota>('v1', 'ResourceQuota');
export const replicationControllers = resource<ReplicationController>('v1', 'ReplicationController');
export const persistentVolumes = resource<PersistentVolume>('v1', 'PersistentVolume', clusterScoped);
export const persistentVolumeClaims = resource<PersistentVolumeClaim>('v1', 'PersistentVolumeClaim');
export const networkPolicies = resource<NetworkPolicy>('networking.k8s.io/v1', 'NetworkPolicy');
export const ingresses = resource<Ingress>('networking.k8s.io/v1', 'Ingress');
export const ingressClasses = resource<IngressClass>('networking.k8s.io/v1', 'IngressClass', clusterScoped);
export const roles = resource<Role>('rbac.authorization.k8s.io/v1', 'Role');
export const roleBindings = resource<RoleBinding>('rbac.authorization.k8s.io/v1', 'RoleBinding');
export const clusterRoles = resource<ClusterRole>('rbac.authorization.k8s.io/v1', 'ClusterRole', clusterScoped);
export const clusterRoleBindings = resource<ClusterRoleBinding>(
  'rbac.authorization.k8s.io/v1',
  'ClusterRoleBinding',
  clusterScoped,
);
export const deployments = resource<Deployment>('apps/v1', 'Deployment');
export const replicaSets = resource<ReplicaSet>('apps/v1', 'ReplicaSet');
export const statefulSets = resource<StatefulSet>('apps/v1', 'StatefulSet');
export const daemonSets = resource<DaemonSet>('apps/v1', 'DaemonSet');
export const controllerRevisions = resource<ControllerRevision>('apps/v1', 'ControllerRevision');
export const jobs = resource<Job>('batch/v1', 'Job');
export const cronJobs = resource<CronJob>('batch/v1', 'CronJob');
export const leases = resource<Lease>('coordination.k8s.io/v1', 'Lease');
export const endpointSlices = resource<EndpointSlice>('discovery.k8s.io/v1', 'EndpointSlice');
export const podDisruptionBudgets = resource<PodDisruptionBudget>('policy/v1', 'PodDisruptionBudget');
export const horizontalPodAutoscalers = resource<V2HorizontalPodAutoscaler>(
  'autoscaling/v2',
  'HorizontalPodAutoscaler',
);
export const validatingAdmissionPolicies = resource<ValidatingAdmissionPolicy>(
  'admissionregistration.k8s.io/v1',
  'ValidatingAdmissionPolicy',
  clusterScoped,
);
export const storageClasses = resource<StorageClass>('storage.k8s.io/v1', 'StorageClass', clusterScoped);
export const volumeAttachments = resource<VolumeAttachment>('storage.k8s.io/v1', 'VolumeAttachment', clusterScoped);
export const csiDrivers = resource<CSIDriver>('storage.k8s.io/v1', 'CSIDriver', clusterScoped);
export const csiNodes = resource<CSINode>('storage.k8s.io/v1', 'CSINode', clusterScoped);
export const runtimeClasses = resource<RuntimeClass>('node.k8s.io/v1', 'RuntimeClass', clusterScoped);
export const deviceClasses = resource<DeviceClass>('resource.k8s.io/v1', 'DeviceClass', clusterScoped);
export const resourceSlices = resource<ResourceSlice>('resource.k8s.io/v1', 'ResourceSlice', clusterScoped);
export const resourceClaims = resource<ResourceV1ResourceClaim>('resource.k8s.io/v1', 'ResourceClaim');
export const resourceClaimTemplates = resource<ResourceClaimTemplate>('resource.k8s.io/v1', 'ResourceClaimTemplate');
export const storageVersionMigrations = resource<V1beta1StorageVersionMigration>(
  'storagemigration.k8s.io/v1beta1',
  'StorageVersionMigration',
  clusterScoped,
);
export const apiServices = resource<APIService>('apiregistration.k8s.io/v1', 'APIService', clusterScoped);
export const customResourceDefinitions = resource<CustomResourceDefinition>(
  'apiextensions.k8s.io/v1',
  'CustomResourceDefinition',
  clusterScoped,
);
