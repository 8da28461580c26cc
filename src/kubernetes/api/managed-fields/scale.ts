// Ownership of the replica count, translated between an object and its Scale (upstream's ScaleHandler).

import { FieldSet } from './field-set.ts';
import { type ManagedObject, type Owner, readOwners, writeOwners } from './owners.ts';

/** The path of the replica count in an API version of the object. */
export type ReplicasPath = (apiVersion: string) => readonly string[];

const setOf = (path: readonly string[]) =>
  path.reduceRight((set, name) => FieldSet.of(false, [[`f:${name}`, set]]), FieldSet.leaf);
const scaleReplicas = setOf(['spec', 'replicas']);
const identity = ({ entry }: Owner) => JSON.stringify([entry.manager, entry.operation, entry.subresource ?? '']);

/** The Scale with the managers that own the replica count of `parent`. */
export function withReplicaOwners<T extends ManagedObject>(scale: T, parent: ManagedObject, path: ReplicasPath): T {
  const owners = readOwners(parent.metadata)
    .filter(({ entry, fields }) => !fields.intersection(setOf(path(entry.apiVersion ?? ''))).empty)
    .map(({ entry }) => ({ entry: { ...entry, apiVersion: scale.apiVersion }, fields: scaleReplicas }));
  return writeOwners(scale, owners);
}

/** `parent` with its replica count owned by the managers that own it in the Scale. */
export function withScaleOwners<T extends ManagedObject>(parent: T, scale: ManagedObject, path: ReplicasPath): T {
  const owning = new Map(
    readOwners(scale.metadata)
      .filter(({ fields }) => !fields.intersection(scaleReplicas).empty)
      .map((owner) => [identity(owner), owner.entry]),
  );
  const owners = readOwners(parent.metadata).map((owner) => {
    const replicas = setOf(path(owner.entry.apiVersion ?? ''));
    const isRetained = owner.entry.subresource !== 'scale' && owning.has(identity(owner));
    return isRetained ? owner : { ...owner, fields: owner.fields.difference(replicas) };
  });
  const { apiVersion } = parent;
  for (const entry of owning.values())
    if (entry.subresource === 'scale')
      owners.push({ entry: { ...entry, apiVersion }, fields: setOf(path(apiVersion)) });
  return writeOwners(parent, owners);
}
