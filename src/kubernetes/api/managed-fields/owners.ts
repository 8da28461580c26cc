// Decodes, validates, sorts and encodes metadata.managedFields (apimachinery, util/managedfields/internal:
// managedfields.go, capmanagers.go).
//
// Invariant: an owner is a manager with an operation, a subresource and, unless it applies, an API version; there is
// one entry for each.

import { compareStrings } from '../../../base/lib/compare-strings.ts';
import { isObject } from '../../../base/lib/is-object.ts';
import type { ManagedFieldsEntry, ObjectMeta } from '../generated/types.ts';
import { quote } from '../status.ts';
import { FieldSet } from './field-set.ts';

export interface ManagedObject {
  apiVersion: string;
  kind: string;
  metadata: ObjectMeta;
}

/** A write's manager, subresource ('' or absent for the main resource) and metav1.Time. */
export interface Writer {
  manager: string;
  time: string;
  subresource?: string;
}

export interface Owner {
  entry: ManagedFieldsEntry;
  fields: FieldSet;
}

/** Update managers beyond this number are merged into one per version. */
const maxUpdateManagers = 10;
const oldUpdates = 'ancient-changes';

export const readOwners = (metadata: ObjectMeta): Owner[] =>
  (metadata.managedFields ?? []).map((entry) => ({ entry, fields: FieldSet.fromJson(entry.fieldsV1) }));

/** Why a list of entries cannot be read, or undefined. */
export function managedFieldsProblem(entries: readonly ManagedFieldsEntry[] | undefined): string | undefined {
  for (const [i, { operation, apiVersion, fieldsType, fieldsV1 }] of (entries ?? []).entries()) {
    if (operation !== 'Apply' && operation !== 'Update') return 'operation must be `Apply` or `Update`';
    if (!apiVersion) return 'apiVersion must not be empty';
    if (!fieldsType) return `missing fieldsType in managed fields entry ${i}`;
    if (fieldsType !== 'FieldsV1') return `invalid fieldsType ${quote(fieldsType)} in managed fields entry ${i}`;
    if (fieldsV1 !== undefined && !isObject(fieldsV1)) return 'error decoding set';
  }
  return undefined;
}

/** An empty list, or a list of one empty entry, clears all ownership. */
const isReset = (entries: readonly ManagedFieldsEntry[] | undefined): boolean =>
  entries !== undefined &&
  (entries.length === 0 || (entries.length === 1 && Object.keys(entries[0] as object).length === 0));

/** A write's initial owners: those in the request if they are valid, or else the live object's. */
export function givenOwners(object: ManagedObject, old: ManagedObject | undefined, subresource = ''): Owner[] {
  const stored = old?.metadata.managedFields ?? [];
  const storedOwners = () =>
    managedFieldsProblem(stored) === undefined
      ? stored.map((entry) => ({ entry, fields: FieldSet.fromWritten(entry.fieldsV1) }))
      : [];
  if (subresource !== '') return storedOwners();
  const { managedFields } = object.metadata;
  if (isReset(managedFields)) return [];
  if (!managedFields || managedFieldsProblem(managedFields) !== undefined) return storedOwners();
  return readOwners(object.metadata);
}

export function isOwner(entry: ManagedFieldsEntry, write: Writer, operation: string, apiVersion: string): boolean {
  return (
    entry.manager === write.manager &&
    entry.operation === operation &&
    (entry.subresource ?? '') === (write.subresource ?? '') &&
    (operation === 'Apply' || entry.apiVersion === apiVersion)
  );
}

export const entryFor = (write: Writer, operation: string, apiVersion: string): ManagedFieldsEntry => ({
  manager: write.manager,
  operation,
  apiVersion,
  time: write.time,
  fieldsType: 'FieldsV1',
  ...(write.subresource ? { subresource: write.subresource } : {}),
});

const byText = (a = '', b = ''): number => compareStrings(a, b);

/** Entries in upstream's order: applies before updates, older before newer, then by name. */
export function writeOwners<T extends ManagedObject>(object: T, owners: readonly Owner[]): T {
  const nonEmpty = owners.filter((owner) => !owner.fields.empty);
  const entries = nonEmpty.map(({ entry, fields }): ManagedFieldsEntry => ({ ...entry, fieldsV1: fields.toJson() }));
  entries.sort(
    (a, b) =>
      byText(a.operation, b.operation) ||
      byText(a.time, b.time) ||
      byText(a.manager, b.manager) ||
      byText(a.apiVersion, b.apiVersion) ||
      byText(a.subresource, b.subresource),
  );
  const { managedFields: _old, ...metadata } = object.metadata;
  return { ...object, metadata: entries.length > 0 ? { ...metadata, managedFields: entries } : metadata } as T;
}

/** Merges the oldest updaters into one owner per version, until they fit the limit. */
export function foldOldUpdates(owners: readonly Owner[]): readonly Owner[] {
  const updates = owners.filter(({ entry, fields }) => entry.operation === 'Update' && !fields.empty);
  if (updates.length <= maxUpdateManagers) return owners;
  const folded = new Set<Owner>();
  const oldestByVersion = new Map<string, Owner>();
  const mergedByVersion = new Map<string, Owner>();
  let managerCount = updates.length;
  updates.sort((a, b) => byText(a.entry.time, b.entry.time) || byText(a.entry.manager, b.entry.manager));
  for (const owner of updates) {
    if (managerCount <= maxUpdateManagers) break;
    const { apiVersion = '', time } = owner.entry;
    const before = mergedByVersion.get(apiVersion) ?? oldestByVersion.get(apiVersion);
    if (!before) {
      oldestByVersion.set(apiVersion, owner);
      continue;
    }
    folded.add(before).add(owner);
    const entry: ManagedFieldsEntry = {
      manager: oldUpdates,
      operation: 'Update',
      apiVersion,
      ...(time && { time }),
      fieldsType: 'FieldsV1',
    };
    mergedByVersion.set(apiVersion, { entry, fields: before.fields.union(owner.fields) });
    managerCount--;
  }
  return [...owners.filter((owner) => !folded.has(owner)), ...mergedByVersion.values()];
}

export const withoutOwners = (object: object): object => {
  const metadata = (object as ManagedObject).metadata as ObjectMeta | undefined;
  if (!metadata?.managedFields) return object;
  const { managedFields: _gone, ...rest } = metadata;
  return { ...object, metadata: rest };
};
