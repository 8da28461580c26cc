// Exports objects as manifests, without server-populated fields and in an order that can be applied. Excludes objects
// written only by system components (according to managedFields), objects owned by others, and runtime state such as
// Events and Leases.

import { addons } from '../../../addons/registry.ts';
import { Flags } from '../../../base/command/flags.ts';
import { toYaml } from '../../../base/lib/encoding/yaml.ts';
import { addonLabel, addonStateKey } from '../../../kubernetes/api/addon-state.ts';
import { stripDefaults } from '../../../kubernetes/api/defaulting/strip-defaults.ts';
import type { KubectlIo } from '../io.ts';
import { globalFlags, Kube } from '../kube.ts';
import { asJson, type KubeObject } from '../object.ts';
import { listAll } from '../resource/builder.ts';

const defaultTolerationSeconds = 300;

const defaultToleratedTaint = /^node\.kubernetes\.io\/(not-ready|unreachable)$/;

export const excludedResources =
  /^(events|endpoints|endpointslices|leases|controllerrevisions|bindings|nodes|csinodes|apiservices|componentstatuses|certificatesigningrequests|flowschemas|prioritylevelconfigurations|ipaddresses|servicecidrs|volumeattachments|resourceslices|storageversionmigrations|podmetrics|nodemetrics)$/;

/** Kinds that other objects depend on. */
const earlyKinds = [
  'Namespace',
  'CustomResourceDefinition',
  'StorageClass',
  'PriorityClass',
  'ServiceAccount',
  'ClusterRole',
  'Role',
  'ClusterRoleBinding',
  'RoleBinding',
  'ResourceQuota',
  'LimitRange',
  'Secret',
  'ConfigMap',
  'PersistentVolume',
  'PersistentVolumeClaim',
  'Service',
];
/** Admission configuration goes last, after the Services that it calls. */
const lateKind = /^(Validating|Mutating)(WebhookConfiguration|AdmissionPolicy|AdmissionPolicyBinding)$/;

function rank({ kind }: KubeObject): number {
  if (earlyKinds.includes(kind)) return earlyKinds.indexOf(kind);
  return lateKind.test(kind) ? earlyKinds.length + 1 : earlyKinds.length;
}

/** Compares objects so that each follows those that it may depend on. */
export const inCreationOrder = (a: KubeObject, b: KubeObject): number => rank(a) - rank(b);

/**
 * The field managers of system components. The add-on manager is one: it installs DNS and the ingress controller, and
 * other clusters have their own.
 */
const componentManager =
  /^(kube-(apiserver|controller-manager|scheduler|proxy)|kubelet|kubeadm|addon-manager|clusterrole-aggregation-controller|docker-volume-driver)$/;
const isComponent = (manager: string) =>
  componentManager.test(manager) || addons.some(({ fieldManagers }) => fieldManagers?.includes(manager));

/** Whether only system components have written the object. */
function isSystemManaged({ metadata }: KubeObject): boolean {
  const managers = (metadata.managedFields ?? []) as { manager?: string }[];
  return managers.length > 0 && managers.every(({ manager = '' }) => isComponent(manager));
}

const systemNamespace = /^kube-(system|public|node-lease)$/;
const priorityKinds = /^(PriorityClass|FlowSchema|PriorityLevelConfiguration)$/;

/** A renamed copy of an add-on's object has its label too, but the user set it. */
function isUsersCopy({ managedFields = [] }: KubeObject['metadata']): boolean {
  const owners = (managedFields as { manager?: string; fieldsV1?: Record<string, Record<string, Loose>> }[]).filter(
    ({ fieldsV1 }) => fieldsV1?.['f:metadata']?.['f:labels']?.[`f:${addonLabel}`],
  );
  return owners.length > 0 && owners.every(({ manager = '' }) => !isComponent(manager));
}

function isBootstrapObject({ kind, metadata, ...rest }: KubeObject): boolean {
  const { name = '', namespace = '', labels = {} } = metadata;
  // The scheduler's configuration.
  if (kind === 'ConfigMap' && name === 'kube-scheduler') return false;
  if (
    systemNamespace.test(namespace) ||
    name.startsWith('system:') ||
    labels['kubernetes.io/bootstrapping'] !== undefined
  )
    return true;
  if (priorityKinds.test(kind) && name.startsWith('system-')) return true;
  if (kind === 'Namespace') return name === 'default' || systemNamespace.test(name);
  if (labels[addonLabel] !== undefined && !isUsersCopy(metadata)) return true;
  if (kind === 'ConfigMap') return name === 'kube-root-ca.crt';
  if (kind === 'ServiceAccount') return name === 'default';
  if (kind === 'Service') return name === 'kubernetes' && namespace === 'default';
  if (kind === 'Secret') return rest['type'] === 'kubernetes.io/service-account-token';
  return false;
}

/** Objects that the cluster restores regardless of user edits. */
const isAutoRestored = ({ kind, metadata, ...rest }: KubeObject): boolean =>
  metadata.name === 'kube-root-ca.crt' ||
  (metadata.name === addonStateKey.name && metadata.namespace === addonStateKey.namespace) ||
  (kind === 'Service' && metadata.name === 'kubernetes') ||
  (kind === 'Secret' && rest['type'] === 'kubernetes.io/service-account-token');

/** Whether a user modified a system object, or created one among them. */
export function isUserModified(object: KubeObject): boolean {
  const managers = (object.metadata.managedFields ?? []) as { manager?: string; subresource?: string }[];
  return (
    !isAutoRestored(object) &&
    managers.some(({ manager = '', subresource }) => subresource !== 'status' && !isComponent(manager))
  );
}

const systemAnnotations =
  /^(kubectl\.kubernetes\.io\/last-applied-configuration|deployment\.kubernetes\.io\/.*|pv\.kubernetes\.io\/.*|volume\..*storage-provisioner|volume\.kubernetes\.io\/selected-node)$/;

type Loose = Record<string, unknown>;

/** Removes the matching items from a list field, and the field itself if none remain. */
function removeItems<T>(parent: Loose, field: string, shouldRemove: (item: T) => boolean): void {
  const items = (parent[field] ?? []) as T[];
  const remaining = items.filter((item) => !shouldRemove(item));
  if (remaining.length > 0) parent[field] = remaining;
  else delete parent[field];
}

/** Removes the matching keys from a map field, and the field itself if none remain. */
function removeKeys(parent: Loose, field: string, pattern: RegExp): void {
  const remaining = Object.entries(parent[field] ?? {}).filter(([key]) => !pattern.test(key));
  if (remaining.length > 0) parent[field] = Object.fromEntries(remaining);
  else delete parent[field];
}

const systemFinalizer = /^(kubernetes\.io\/|customresourcecleanup\.|foregroundDeletion$|orphan$)/;

/** The labels with which the Job controller identifies its pods. */
const jobLabel = /^(batch\.kubernetes\.io\/)?(controller-uid|job-name)$/;
function withoutJobLabels(metadata: Loose | undefined): void {
  if (metadata?.['labels']) removeKeys(metadata, 'labels', jobLabel);
}

const isDefaultToleration = ({ key, tolerationSeconds }: Loose) =>
  defaultToleratedTaint.test(String(key)) && tolerationSeconds === defaultTolerationSeconds;

const isTokenVolume = ({ name }: Loose) => String(name).startsWith('kube-api-access-');

/** Removes the fields that admission adds to every pod. */
function withoutAdmitted(spec: Loose): void {
  if (spec['serviceAccountName'] === 'default')
    for (const name of ['serviceAccountName', 'serviceAccount']) delete spec[name];
  if (!spec['priorityClassName']) for (const name of ['priority', 'preemptionPolicy']) delete spec[name];
  removeItems(spec, 'tolerations', isDefaultToleration);
  removeItems(spec, 'volumes', isTokenVolume);
  for (const field of ['containers', 'initContainers']) {
    const containers = (spec[field] ?? []) as Loose[];
    for (const container of containers) removeItems(container, 'volumeMounts', isTokenVolume);
  }
}

/** Whether the pod's creator set nodeName. After a scheduler binding, that field has no manager. */
const isPinned = ({ metadata }: KubeObject): boolean =>
  ((metadata.managedFields ?? []) as { fieldsV1?: Record<string, Loose> }[]).some(
    ({ fieldsV1 }) => fieldsV1?.['f:spec']?.['f:nodeName'] !== undefined,
  );

/** An object without its status, system metadata and cluster-assigned fields. */
export function withoutServerFields(object: KubeObject): KubeObject {
  const copy = structuredClone(object) as KubeObject & { spec?: Loose };
  delete (copy as Loose)['status'];
  const metadata = copy.metadata as Loose;
  for (const field of [
    'managedFields',
    'uid',
    'resourceVersion',
    'generation',
    'creationTimestamp',
    'selfLink',
    'ownerReferences',
    'deletionTimestamp',
    'deletionGracePeriodSeconds',
    'generateName',
  ])
    delete metadata[field];
  removeItems(metadata, 'finalizers', (name: string) => systemFinalizer.test(name));
  removeKeys(metadata, 'annotations', systemAnnotations);

  const { spec } = copy;
  if (spec && copy.kind === 'Service') {
    delete spec['clusterIPs'];
    if (spec['clusterIP'] !== 'None') delete spec['clusterIP'];
    if (spec['ipFamilyPolicy'] === 'SingleStack')
      for (const field of ['ipFamilies', 'ipFamilyPolicy']) delete spec[field];
  }
  if (spec && copy.kind === 'Pod') {
    if (!isPinned(object)) delete spec['nodeName'];
    // Ephemeral containers can only be added to an existing pod.
    delete spec['ephemeralContainers'];
    withoutAdmitted(spec);
  }
  if (spec && copy.kind === 'PersistentVolume') delete spec['claimRef'];
  // The target cluster binds or provisions its own volume for the PVC.
  if (spec && object.metadata.annotations?.['pv.kubernetes.io/bound-by-controller']) delete spec['volumeName'];
  for (const each of (spec?.['volumeClaimTemplates'] ?? []) as Loose[]) delete each['status'];
  if (spec && copy.kind === 'Namespace') delete (copy as Loose)['spec'];
  if (spec && copy.kind === 'Job') {
    delete spec['selector'];
    withoutJobLabels(metadata);
    withoutJobLabels((spec['template'] as Loose | undefined)?.['metadata'] as Loose | undefined);
  }
  stripDefaults(copy);
  return copy;
}

const nameOf = ({ metadata }: KubeObject): string => metadata.name ?? '';
const isDefaultClass = ({ kind, metadata }: KubeObject): boolean =>
  kind === 'StorageClass' && metadata.annotations?.['storageclass.kubernetes.io/is-default-class'] === 'true';

/**
 * PVCs of the default StorageClass use the target cluster's default, unless an exported PersistentVolume has that
 * class.
 */
function withoutDefaultClass(objects: readonly KubeObject[], defaultClasses: ReadonlySet<string>): void {
  const volumes = objects.filter(({ kind }) => kind === 'PersistentVolume');
  const volumeClasses = new Set(volumes.map(({ spec }) => spec?.['storageClassName']));
  for (const { kind, spec } of objects) {
    const name = spec?.['storageClassName'] as string;
    if (kind === 'PersistentVolumeClaim' && defaultClasses.has(name) && !volumeClasses.has(name))
      delete spec?.['storageClassName'];
  }
}

/** The objects of every kind that can be exported, whoever created them. */
export async function listExportable(io: KubectlIo): Promise<KubeObject[]> {
  const kube = new Kube(io, new Flags(globalFlags));
  // The cache lacks the kinds that an add-on has installed since.
  kube.discovery.invalidate();
  const seen = new Set<string>();
  const wanted = (await kube.discovery.resources()).filter(({ name, group, verbs }) => {
    const isExportable = !excludedResources.test(name) && verbs.includes('list') && verbs.includes('create');
    if (!isExportable || seen.has(`${group}/${name}`)) return false;
    seen.add(`${group}/${name}`);
    return true;
  });
  // List concurrently: each response waits for a CPU that emulated nodes keep busy.
  const lists = await Promise.all(wanted.map((resource) => listAll(kube, resource, '')));
  return lists.flatMap(({ items }) => items);
}

/** All user-created objects. With `changes`, also modified system objects, such as the coredns ConfigMap. */
export const userObjects = async (io: KubectlIo, changes = false): Promise<KubeObject[]> =>
  selectUserObjects(await listExportable(io), changes);

/** `userObjects` among the result of `listExportable`, which is not changed. */
export function selectUserObjects(all: readonly KubeObject[], changes = false): KubeObject[] {
  const isNamespace = ({ kind }: KubeObject) => kind === 'Namespace';
  const systemCreatedNamespaces = new Set(all.filter((each) => isNamespace(each) && isSystemManaged(each)).map(nameOf));
  const isUserObject = (object: KubeObject): boolean => {
    const { ownerReferences = [], managedFields, namespace = '' } = object.metadata;
    // An object with only a name has no field manager, so it is attributed to its namespace's creator.
    const belongsToSystemNamespace =
      managedFields === undefined && namespace !== 'default' && systemCreatedNamespaces.has(namespace);
    if (ownerReferences.length > 0 || belongsToSystemNamespace || isSystemManaged(object)) return false;
    if (isBootstrapObject(object)) return changes && isUserModified(object);
    return true;
  };
  // Export a system-created namespace if it contains user objects.
  const needed = new Set(all.filter(isUserObject).map(({ metadata }) => metadata.namespace));
  const isNeededNamespace = (object: KubeObject) =>
    isNamespace(object) && needed.has(nameOf(object)) && !isBootstrapObject(object);
  const objects = all.filter((object) => isUserObject(object) || isNeededNamespace(object)).map(withoutServerFields);
  const defaultClasses = new Set(all.filter(isDefaultClass).map(nameOf));
  withoutDefaultClass(objects, defaultClasses);
  return objects.sort(inCreationOrder);
}

/** Objects as one YAML text; empty if there are none. */
export const textOf = (objects: readonly KubeObject[]): string =>
  objects.map((object) => toYaml(asJson(object))).join('---\n');
