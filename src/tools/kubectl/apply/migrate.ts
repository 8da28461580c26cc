// Migration from client-side to server-side apply. The fields of the client-side manager pass to the server-side one,
// so that removing them from the manifest deletes them. Upstream: client-go/util/csaupgrade.

import type { ManagedFieldsEntry } from '../../../kubernetes/api/generated/types.ts';
import { isReason } from '../cli/errors.ts';
import type { Kube } from '../kube.ts';
import { at, type KubeObject } from '../object.ts';
import type { Info } from '../resource/builder.ts';
import { lastApplied, patchObject, patchTypes } from '../resource/helper.ts';
import { pathOf } from '../rest/discovery.ts';

type Fields = { [key: string]: Fields };

const maxAttempts = 5;

function union(a: Fields, b: Fields): Fields {
  const merged = { ...a };
  for (const [key, value] of Object.entries(b)) {
    const other = a[key];
    // A leaf that gains children stays a member through the key ".".
    const gainsChildren = other && (Object.keys(other).length === 0) !== (Object.keys(value).length === 0);
    merged[key] = union(gainsChildren ? { ...other, '.': {} } : (other ?? {}), value);
  }
  return merged;
}

export const entriesOf = ({ metadata }: KubeObject) => (metadata.managedFields ?? []) as ManagedFieldsEntry[];

const annotationOwners = (object: KubeObject, operation: string) =>
  entriesOf(object)
    .filter(
      (entry) => entry.operation === operation && at(entry.fieldsV1, 'f:metadata', 'f:annotations', `f:${lastApplied}`),
    )
    .map(({ manager }) => manager);

export function migratedEntries(
  object: KubeObject,
  from: (string | undefined)[],
  manager: string,
): ManagedFieldsEntry[] {
  const entries = entriesOf(object);
  const main = entries.filter((entry) => !entry.subresource);
  const sources = [
    ...main.filter((entry) => entry.operation === 'Apply' && entry.manager === manager),
    ...main.filter((entry) => entry.operation === 'Update' && from.includes(entry.manager)),
  ];
  const [first] = sources;
  if (!first) return entries;
  const fieldsV1 = sources
    .filter(({ apiVersion }) => apiVersion === first.apiVersion)
    .map((entry) => entry.fieldsV1 as Fields)
    .reduce(union);
  return [{ ...first, manager, operation: 'Apply', fieldsV1 }, ...entries.filter((entry) => !sources.includes(entry))];
}

/** Call after a server-side apply, with its result. If this returns true, the manifest must be applied again. */
export async function migrateToServerSide(kube: Kube, info: Info, manager: string): Promise<boolean> {
  let { object } = info;
  const annotation = object.metadata.annotations?.[lastApplied];
  if (manager === 'kubectl' && annotation && annotationOwners(object, 'Apply').length === 0) {
    // A manager of its own keeps the annotation, so that client-side apply still works afterwards.
    const metadata = { name: info.name, annotations: { [lastApplied]: annotation } };
    const body = { apiVersion: object.apiVersion, kind: object.kind, metadata };
    object = await patchObject(kube, info, patchTypes.apply, body, { fieldManager: 'kubectl-last-applied' });
  }
  const owners = annotationOwners(object, 'Update');
  if (owners.length === 0) return false;
  for (let attempt = 1; ; attempt++) {
    try {
      await patchObject(kube, info, patchTypes.json, [
        { op: 'replace', path: '/metadata/managedFields', value: migratedEntries(object, owners, manager) },
        { op: 'replace', path: '/metadata/resourceVersion', value: object.metadata.resourceVersion },
      ]);
      return true;
    } catch (error) {
      if (!isReason(error, 'Conflict') || attempt === maxAttempts) throw error;
      object = await kube.client.json(pathOf(info.resource, info.namespace, info.name));
    }
  }
}
