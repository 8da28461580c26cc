// Field ownership: server-side apply and the managedFields of every other write
// (k8s.io/apimachinery/pkg/util/managedfields).
//
// A manager is identified by its name, operation, API version and subresource. An apply owns the fields that it sets,
// removes those that it no longer sets, and conflicts with other owners unless forced. Other writes own the fields that
// they change.
//
// Invariants: arguments are not mutated; an entry's time changes only with its fields; server-set fields have no
// owner.

import { deepEqual } from '../../../base/lib/deep-equal.ts';
import { getOrInsert } from '../../../base/lib/maps.ts';
import type { JSONSchemaProps } from '../generated/types.ts';
import { findType } from '../schema/schema.ts';
import { blankObject } from '../serializer/decode.ts';
import { newApplyConflict, newBadRequest, quote } from '../status.ts';
import { FieldSet, formatFieldPath } from './field-set.ts';
import { lastAppliedCovers, syncLastApplied } from './last-applied.ts';
import { merge, remove } from './merge.ts';
import {
  entryFor,
  foldOldUpdates,
  givenOwners,
  isOwner,
  type ManagedObject,
  type Owner,
  readOwners,
  type Writer,
  withoutOwners,
  writeOwners,
} from './owners.ts';
import { type Comparison, compare, fieldsOf, type View, viewOf, viewOfSchema, withAtomicFields } from './typed.ts';

export { FieldSet } from './field-set.ts';
export { type ManagedObject, managedFieldsProblem } from './owners.ts';
export { typeErrors } from './type-errors.ts';

export interface Write extends Writer {
  /** Schema type, "Deployment"; any other name means an object without schema, whose lists are atomic. */
  type: string;
  /** The schema of a custom resource. */
  schema?: JSONSchemaProps;
  /**
   * Fields that this endpoint ignores, such as `status` or `metadata.labels`: their ownership does not change through
   * it.
   */
  resetFields?: readonly string[];
  /** The write's changes in the owners' other versions. If given, owners of any further version are dropped. */
  elsewhere?: ReadonlyMap<string, Comparison>;
  /** The schemas of those versions. */
  versions?: (apiVersion: string) => Pick<Write, 'type' | 'schema'> | undefined;
}

const serverFields = [
  'name',
  'namespace',
  'creationTimestamp',
  'selfLink',
  'uid',
  'clusterName',
  'generation',
  'managedFields',
  'resourceVersion',
];
const strippedMetadata: ReadonlySet<string> = new Set(serverFields.map((name) => `f:${name}`));
/** Fields that have no owner. An apply never prunes them, or the metadata that contains them. */
export const unowned: FieldSet = FieldSet.of(false, [
  [
    'f:metadata',
    FieldSet.of(
      false,
      [...strippedMetadata].map((key): [string, FieldSet] => [key, FieldSet.leaf]),
    ),
  ],
]);

/** Removes the unowned fields and this write's `resetFields`. */
export function strip(set: FieldSet, { resetFields = [] }: Write): FieldSet {
  const children = new Map<string, FieldSet>();
  for (const [key, child] of set.children) {
    if (key === 'f:apiVersion' || key === 'f:kind' || resetFields.includes(key.slice('f:'.length))) continue;
    if (key !== 'f:metadata') children.set(key, child);
    else if (child.children.size > 0) {
      const retained = [...child.children].filter(
        ([name]) => !strippedMetadata.has(name) && !resetFields.includes(`metadata.${name.slice('f:'.length)}`),
      );
      if (retained.length > 0) children.set(key, new FieldSet(false, new Map(retained)));
    }
  }
  return new FieldSet(set.self, children);
}

const blanks = new Map<string, object>();

/** The zero value of a type, which a new object is compared with. */
function blank(type: string, apiVersion: string): object {
  if (!findType(type)) return { apiVersion, metadata: {} };
  const known = getOrInsert(blanks, type, () => blankObject(type));
  return { ...known, apiVersion };
}

/** Merges `fields` into `object` as an apply would, ignoring ownership. */
export const mergeIgnoringOwnership = (of: Pick<Write, 'type' | 'schema'>, object: object, fields: object): unknown =>
  merge(viewFor(of), object, fields);

export const viewFor = ({ type, schema }: Pick<Write, 'type' | 'schema'>) =>
  schema ? viewOfSchema(schema, true) : viewOf(type);

/** Owners brought up to date with changes of a custom resource's schema. */
export const reconciled = (owners: Owner[], write: Write): Owner[] =>
  write.schema
    ? owners.map(({ entry, fields }) => ({
        entry,
        fields: withAtomicFields(viewFor(write.versions?.(entry.apiVersion ?? '') ?? write), fields),
      }))
    : owners;

/**
 * Ownership after a create, update or non-apply patch: `old` is absent for a create. Returns `object` with its
 * managedFields.
 */
export function updateManagedFields<T extends ManagedObject>(
  object: T,
  old: ManagedObject | undefined,
  write: Write,
): T {
  const given = reconciled(givenOwners(object, old, write.subresource), write);
  // If managedFields is absent or was reset, tracking starts at the next apply (skipnonapplied.go).
  if (old && given.length === 0) return writeOwners(object, []);
  const difference = compare(
    viewFor(write),
    withoutOwners(old ?? blank(write.type, object.apiVersion)),
    withoutOwners(object),
  );
  const changed = difference.modified.union(difference.added);
  const mine = strip(changed, write);
  const removed = strip(difference.removed, write);
  const owners: Owner[] = [];
  let found = false;
  for (const owner of given) {
    if (isOwner(owner.entry, write, 'Update', object.apiVersion)) {
      found = true;
      const fields = owner.fields.difference(removed).union(mine);
      // A changed value also updates the entry.
      const same = mine.empty && fields.equals(owner.fields);
      owners.push({ entry: same ? owner.entry : { ...owner.entry, time: write.time }, fields });
      continue;
    }
    const { apiVersion = object.apiVersion } = owner.entry;
    if (apiVersion === object.apiVersion || !write.elsewhere) {
      owners.push({ ...owner, fields: owner.fields.difference(mine).difference(removed) });
      continue;
    }
    const inOwnersVersion = write.elsewhere.get(apiVersion);
    if (!inOwnersVersion) continue;
    const changedThere = strip(inOwnersVersion.modified.union(inOwnersVersion.added), write);
    const removedThere = strip(inOwnersVersion.removed, write);
    owners.push({ ...owner, fields: owner.fields.difference(changedThere).difference(removedThere) });
  }
  if (!found && !mine.empty) owners.push({ entry: entryFor(write, 'Update', object.apiVersion), fields: mine });
  return writeOwners(object, foldOldUpdates(owners));
}

export interface ApplyWrite extends Write {
  force: boolean;
}

/**
 * Applies `config` (sparse, as written by the user) over `live` (absent for a create). The result is untyped: decode
 * and default it, then pass it on; its managedFields are final. Throws the 409 that lists every conflict.
 */
export function applyConfiguration<T extends ManagedObject>(config: T, live: T | undefined, write: ApplyWrite): T {
  if (config.metadata?.managedFields !== undefined) throw newBadRequest('metadata.managedFields must be nil');
  const view = viewFor(write);
  const base = live ? withoutOwners(live) : undefined;
  const applied = strip(fieldsOf(view, config), write);
  const merged = base ? merge(view, base, config) : config;
  const difference = compare(view, base ?? {}, merged);
  const changed = strip(difference.modified.union(difference.added), write);
  let owners = live ? reconciled(readOwners(live.metadata), write) : [];
  if (live && owners.length === 0) {
    const { added, modified } = compare(view, blank(write.type, live.apiVersion), base);
    const fields = strip(added.union(modified), write);
    owners = [{ entry: { ...entryFor(write, 'Update', live.apiVersion), manager: 'before-first-apply' }, fields }];
  }
  const isMine = (owner: Owner) => isOwner(owner.entry, write, 'Apply', config.apiVersion);
  const mine = owners.find(isMine);
  const others: Owner[] = [];
  const conflicts: Conflict[] = [];
  for (const owner of owners) {
    if (isMine(owner)) continue;
    const fields = owner.fields.intersection(changed);
    if (!fields.empty) conflicts.push({ owner, fields });
    others.push({ ...owner, fields: owner.fields.difference(fields) });
  }
  if (live) refuseConflicts(conflicts, view, live, write);
  const keep = others.reduce((set, owner) => set.union(owner.fields), applied.union(unowned));
  let result = (mine ? remove(view, merged, mine.fields, keep) : merged) as T;
  // As upstream, an object left with only empty lists is removed too. Only custom objects keep such lists.
  if (mine && write.schema) result = remove(view, merged, mine.fields, fieldsOf(view, result)) as T;
  const unchanged =
    mine?.fields.equals(applied) && mine.entry.apiVersion === config.apiVersion && base && deepEqual(base, result);
  const entry = unchanged && mine ? mine.entry : entryFor(write, 'Apply', config.apiVersion);
  // Fields that this apply removed lose their owners.
  const removed = base ? strip(compare(view, base, result).removed, write) : FieldSet.none;
  const remainingOwners = others.map((owner) => ({ ...owner, fields: owner.fields.difference(removed) }));
  return syncLastApplied(writeOwners(result, [...remainingOwners, { entry, fields: applied }]), config, write.manager);
}

/** Throws a 409, unless the apply is forced or takes over fields from kubectl's client-side apply. */
export function refuseConflicts(
  conflicts: readonly Conflict[],
  view: View,
  live: ManagedObject,
  { force, manager }: ApplyWrite,
): void {
  if (conflicts.length === 0 || force) return;
  const covered = lastAppliedCovers(view, live, manager);
  const left = conflicts.map(({ owner, fields }) => ({ owner, fields: fields.difference(covered) }));
  const remaining = left.filter(({ fields }) => !fields.empty);
  if (remaining.length > 0) throw conflictError(remaining);
}

/** Another manager's fields that an apply would change. */
export interface Conflict {
  owner: Owner;
  fields: FieldSet;
}

function describeManager({ entry }: Owner): string {
  const subresource = entry.subresource ? ` with subresource ${quote(entry.subresource)}` : '';
  const manager = `${quote(entry.manager ?? '')}${subresource}`;
  if (entry.operation !== 'Update') return manager;
  return `${manager} using ${entry.apiVersion}`;
}

function conflictError(conflicts: readonly Conflict[]) {
  const list = conflicts.flatMap(({ owner, fields }) =>
    [...fields.paths()].map((path) => ({ manager: describeManager(owner), field: formatFieldPath(path) })),
  );
  const causes = list.map(({ manager, field }) => ({
    reason: 'FieldManagerConflict',
    message: `conflict with ${manager}`,
    field,
  }));
  const [first] = list;
  if (list.length === 1 && first)
    return newApplyConflict(causes, `Apply failed with 1 conflict: conflict with ${first.manager}: ${first.field}`);
  const lines: string[] = [];
  for (const manager of [...new Set(list.map((conflict) => conflict.manager))].sort()) {
    lines.push(`conflicts with ${manager}:`);
    for (const conflict of list) if (conflict.manager === manager) lines.push(`- ${conflict.field}`);
  }
  return newApplyConflict(causes, `Apply failed with ${list.length} conflicts: ${lines.join('\n')}`);
}
