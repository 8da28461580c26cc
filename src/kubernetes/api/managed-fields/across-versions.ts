// Field ownership across API versions. Each managedFields entry uses the field paths of its own apiVersion
// (structured-merge-diff, merge/update.go, with the fieldmanager's versionConverter).
//
// Invariants: a write is compared in each owner's version, so renamed fields are recognized; entries keep their
// version; entries of a version that is no longer served are dropped.

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import type { JSONSchemaProps } from '../generated/types.ts';
import { newBadRequest } from '../status.ts';
import type { FieldSet } from './field-set.ts';
import { type ApplyWrite, type Conflict, reconciled, refuseConflicts, strip, unowned, viewFor } from './index.ts';
import { syncLastApplied } from './last-applied.ts';
import { merge, remove } from './merge.ts';
import { entryFor, isOwner, type ManagedObject, type Owner, readOwners, withoutOwners, writeOwners } from './owners.ts';
import { type Comparison, compare, fieldsOf, type View } from './typed.ts';

/** An API version that the object can be converted to. */
interface Version {
  /** Schema type, and the schema of a custom resource. */
  type: string;
  schema?: JSONSchemaProps;
  /** Converts an object from any version to this one. */
  convert(object: ManagedObject): Promise<ManagedObject>;
}

/** The version of an apiVersion, or undefined if it is not served. */
export type Versions = (apiVersion: string) => Version | undefined;

/** The versions of the managedFields entries, other than the object's own. */
export function foreignVersions(object: ManagedObject): string[] {
  const named = (object.metadata.managedFields ?? []).map(({ apiVersion }) => apiVersion ?? object.apiVersion);
  return named.every((apiVersion) => apiVersion === object.apiVersion)
    ? []
    : [...new Set(named)].filter((apiVersion) => apiVersion !== object.apiVersion);
}

/** Compares the objects in each of the other versions that is served. */
export async function compareElsewhere(
  before: ManagedObject,
  after: ManagedObject,
  foreign: readonly string[],
  versions: Versions,
): Promise<Map<string, Comparison>> {
  const out = new Map<string, Comparison>();
  for (const apiVersion of foreign) {
    const version = versions(apiVersion);
    if (!version) continue;
    const convertedBefore = await version.convert(before);
    const convertedAfter = await version.convert(after);
    out.set(apiVersion, compare(viewFor(version), withoutOwners(convertedBefore), withoutOwners(convertedAfter)));
  }
  return out;
}

interface VersionView {
  view: View;
  to(object: object): Promise<object>;
}

/** Like applyConfiguration, for a live object that has owners in other versions. */
export async function applyAcrossVersions<T extends ManagedObject>(
  config: T,
  live: T,
  write: ApplyWrite,
  versions: Versions,
): Promise<T> {
  if (config.metadata?.managedFields !== undefined) throw newBadRequest('metadata.managedFields must be nil');
  const versionView = (apiVersion: string): VersionView | undefined => {
    const version = versions(apiVersion);
    return version && { view: viewFor(version), to: (object) => version.convert(object as ManagedObject) };
  };
  const view = viewFor(write);
  const base = withoutOwners(live);
  const applied = strip(fieldsOf(view, config), write);
  const merged = merge(view, base, config) as object;
  const owners = reconciled(readOwners(live.metadata), { ...write, versions }).filter(({ entry }) =>
    versionView(entry.apiVersion ?? ''),
  );
  const mine = owners.find(({ entry }) => isOwner(entry, write, 'Apply', config.apiVersion));
  const others = owners.filter((owner) => owner !== mine);
  const result = mine ? await prune(merged, mine, others, applied, config.apiVersion, versionView) : merged;

  const foreign = [...new Set(others.map(({ entry }) => entry.apiVersion ?? ''))].filter(
    (apiVersion) => apiVersion !== config.apiVersion,
  );
  const differences = await compareElsewhere(base as T, result as T, foreign, versions);
  differences.set(config.apiVersion, compare(view, base, result));
  const conflicts: Conflict[] = [];
  const remainingOwners = others.map((owner) => {
    const { added, modified, removed } = differences.get(owner.entry.apiVersion ?? '') as Comparison;
    const fields = owner.fields.intersection(strip(modified.union(added), write));
    if (!fields.empty) conflicts.push({ owner, fields });
    return { ...owner, fields: owner.fields.difference(fields).difference(strip(removed, write)) };
  });
  refuseConflicts(conflicts, view, live, write);
  const unchanged =
    mine?.fields.equals(applied) && mine.entry.apiVersion === config.apiVersion && deepEqual(base, result);
  const entry = unchanged && mine ? mine.entry : entryFor(write, 'Apply', config.apiVersion);
  return syncLastApplied(
    writeOwners(result as T, [...remainingOwners, { entry, fields: applied }]),
    config,
    write.manager,
  );
}

/**
 * Removes the fields that the manager no longer applies. Prunes in the version of its previous apply, then restores the
 * fields that are still owned in each version.
 */
async function prune(
  merged: object,
  mine: Owner,
  others: readonly Owner[],
  applied: FieldSet,
  apiVersion: string,
  versionView: (apiVersion: string) => VersionView | undefined,
): Promise<object> {
  const previousVersion = mine.entry.apiVersion ?? '';
  const fieldsToKeep = (version: string): FieldSet => {
    const initial = version === apiVersion ? applied.union(unowned) : unowned;
    const owners = others.filter(({ entry }) => entry.apiVersion === version);
    return owners.reduce((set, { fields }) => set.union(fields), initial);
  };
  const otherVersions = new Set([...others.map(({ entry }) => entry.apiVersion ?? ''), apiVersion]);
  otherVersions.delete(previousVersion);
  const previous = versionView(previousVersion) as VersionView;
  const unpruned = await previous.to(merged);
  let pruned = remove(previous.view, unpruned, mine.fields, fieldsToKeep(previousVersion)) as object;
  for (const version of otherVersions) {
    const { view, to } = versionView(version) as VersionView;
    const unprunedInVersion = await to(merged);
    const prunedInVersion = await to(pruned);
    const retained = fieldsOf(view, prunedInVersion).union(fieldsToKeep(version));
    const dropped = fieldsOf(view, unprunedInVersion).difference(retained);
    pruned = remove(view, unprunedInVersion, dropped, retained) as object;
  }
  // Fields without an owner, such as defaults, stay as long as their parent does.
  if (otherVersions.size > 0) {
    const retained = fieldsOf(previous.view, await previous.to(pruned));
    pruned = remove(previous.view, unpruned, mine.fields, retained) as object;
  }
  const appliedVersion = versionView(apiVersion);
  return appliedVersion ? appliedVersion.to(pruned) : pruned;
}
