// Follows ownerReferences, such as from a Pod through its ReplicaSet to the Deployment.

import type { KubeObject } from '../../kubectl/object.ts';
import { keyOf, type NotModelled, type ObjectName } from '../scenario.ts';
import { hasKind, isBuiltIn, isWorkload, nameOf, objectKey } from './workloads.ts';

/** The built-in objects, by key. A custom resource may have the kind and name of one that it owns. */
type Index = ReadonlyMap<string, KubeObject>;

const indexOf = (objects: readonly KubeObject[]): Index =>
  new Map(objects.filter(isBuiltIn).map((object) => [objectKey(object), object]));

export const isOwned = ({ metadata }: KubeObject): boolean =>
  Array.isArray(metadata.ownerReferences) && metadata.ownerReferences.length > 0;

/** `object` is absent for a custom resource, and for an owner that is not in the index. */
function directOwner(owned: KubeObject, index: Index): { name: ObjectName; object?: KubeObject } | undefined {
  const references = owned.metadata.ownerReferences ?? [];
  const reference = references.find(({ controller }) => controller) ?? references[0];
  if (!reference) return undefined;
  const name = { ...nameOf(owned), kind: reference.kind, name: reference.name };
  const object = isBuiltIn(reference) && index.get(keyOf(name));
  return object && object !== owned ? { name, object } : { name };
}

/** Returns a function that finds the outermost built-in object that a pod belongs to, which may be the pod itself. */
export function outermostOwners(objects: readonly KubeObject[]): (pod: KubeObject) => ObjectName {
  const index = indexOf(objects);
  return (pod) => {
    const chain = [pod];
    let owner = directOwner(pod, index)?.object;
    while (owner && !chain.includes(owner)) {
      chain.push(owner);
      owner = directOwner(owner, index)?.object;
    }
    return nameOf(chain.at(-1) ?? pod);
  };
}

/**
 * The workloads and Services that have an owner other than a workload among `objects`, which recreates them. A Node's
 * static pods are left out: they are the control plane.
 */
export function ownedByOthers(objects: readonly KubeObject[]): NotModelled[] {
  const index = indexOf(objects);
  const runsPods = (object: KubeObject) => isWorkload(object) || hasKind(object, 'Job', 'CronJob');
  const entries: NotModelled[] = [];
  for (const object of objects) {
    const isService = hasKind(object, 'Service');
    const owner = (isService || runsPods(object)) && directOwner(object, index);
    if (!owner || owner.name.kind === 'Node') continue;
    if (!isService && owner.object && runsPods(owner.object)) continue;
    const isTask = hasKind(object, 'Job', 'CronJob') || owner.name.kind === 'Job';
    entries.push({ object: nameOf(object), reason: { type: 'ownedBy', owner: owner.name }, blocksVerdict: !isTask });
  }
  return entries;
}
