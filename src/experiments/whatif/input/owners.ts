// Follows ownerReferences, such as from a Pod through its ReplicaSet to the Deployment.

import type { KubeObject } from '../../../tools/kubectl/object.ts';
import { keyOf, type NotModelled, type ObjectName } from '../scenario.ts';
import { hasKind, isBuiltIn, isWorkload, nameOf, objectKey } from './workloads.ts';

/** The built-in objects, by key. A custom resource may have the kind and name of one that it owns. */
type Index = ReadonlyMap<string, KubeObject>;

/** The kind that each built-in controller creates. Any other ownerReference only asks for garbage collection. */
const createdKinds: Record<string, string> = {
  CronJob: 'Job',
  DaemonSet: 'Pod',
  Deployment: 'ReplicaSet',
  Job: 'Pod',
  ReplicaSet: 'Pod',
  ReplicationController: 'Pod',
  StatefulSet: 'Pod',
};

const indexOf = (objects: readonly KubeObject[]): Index =>
  new Map(objects.filter(isBuiltIn).map((object) => [objectKey(object), object]));

export const isOwned = ({ metadata }: KubeObject): boolean =>
  Array.isArray(metadata.ownerReferences) && metadata.ownerReferences.length > 0;

/** `creator` is the owner, if it is in the index and its built-in controller creates `owned`. */
function directOwner(owned: KubeObject, index: Index): { name: ObjectName; creator?: KubeObject } | undefined {
  const references = owned.metadata.ownerReferences ?? [];
  const reference = references.find(({ controller }) => controller) ?? references[0];
  if (!reference) return undefined;
  const name = { ...nameOf(owned), kind: reference.kind, name: reference.name };
  const creator = isBuiltIn(reference) && createdKinds[reference.kind] === owned.kind && index.get(keyOf(name));
  return creator ? { name, creator } : { name };
}

/** Returns a function that finds the outermost built-in object that a pod belongs to, which may be the pod itself. */
export function outermostOwners(objects: readonly KubeObject[]): (pod: KubeObject) => ObjectName {
  const index = indexOf(objects);
  return function outermost(object): ObjectName {
    const creator = directOwner(object, index)?.creator;
    return creator ? outermost(creator) : nameOf(object);
  };
}

/** The Jobs and CronJobs that no CronJob among `objects` stands for, whatever else owns them. */
export function outermostJobs(objects: readonly KubeObject[]): KubeObject[] {
  const index = indexOf(objects);
  return objects.filter((object) => hasKind(object, 'Job', 'CronJob') && !directOwner(object, index)?.creator);
}

/**
 * The workloads and Services that have an owner other than a workload among `objects`, which recreates them. The static
 * pods in kube-system are left out: they are the control plane.
 */
export function ownedByOthers(objects: readonly KubeObject[]): NotModelled[] {
  const index = indexOf(objects);
  const entries: NotModelled[] = [];
  for (const object of objects) {
    if (!isWorkload(object) && !hasKind(object, 'Service')) continue;
    const owner = directOwner(object, index);
    if (!owner || owner.creator) continue;
    if (owner.name.kind === 'Node' && object.metadata.namespace === 'kube-system') continue;
    entries.push({ object: nameOf(object), reason: { type: 'ownedBy', owner: owner.name }, blocksVerdict: true });
  }
  return entries;
}
