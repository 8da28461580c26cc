// Compares all objects at two etcd revisions.

import { type FieldChange, fieldChanges } from '../../base/lib/field-changes.ts';
import { resources } from '../../kubernetes/api/resources.ts';
import { fetchAt, type PastMoment } from '../../kubernetes/client/rest/at-revision.ts';
import { type KubeObject, keyOf, type ObjectKey } from '../state/kube.ts';
import { Expired } from '../state/live-list.svelte.ts';

type Fetch = (path: string, init?: RequestInit) => Promise<Response>;

export interface ObjectChange {
  key: ObjectKey;
  how: 'made' | 'changed' | 'gone';
  fields: FieldChange[];
}

/** Kinds that change constantly and hold no desired state. */
const ignoredKinds = new Set(['Event', 'Lease', 'EndpointSlice', 'Endpoints', 'ControllerRevision']);

interface Kind {
  kind: string;
  path: string;
}

const builtIn: readonly Kind[] = [
  ...new Map(
    resources
      .filter(({ kind, verbs }) => verbs.includes('list') && verbs.includes('watch') && !ignoredKinds.has(kind))
      .map(({ group, version, plural, kind }) => [
        `${group}/${plural}`,
        { kind, path: `${group ? `/apis/${group}` : '/api'}/${version}/${plural}` },
      ]),
  ).values(),
];

/** Both revisions must belong to the same cluster. Rejects with Expired if one was compacted. */
export async function compare(fetch: Fetch, before: PastMoment, after: PastMoment): Promise<ObjectChange[]> {
  const fetchBefore = fetchAt(fetch, before);
  const fetchAfter = fetchAt(fetch, after);
  const custom = await kindsOfDefinitions(fetchAfter);
  const found = await Promise.all(
    [...builtIn, ...custom].map(async ({ kind, path }) => {
      const [older, newer] = await Promise.all([read(fetchBefore, path), read(fetchAfter, path)]);
      return changesOf(kind, older, newer);
    }),
  );
  return found.flat();
}

/** The kinds defined by CRDs. */
async function kindsOfDefinitions(fetch: Fetch): Promise<Kind[]> {
  interface Definition extends KubeObject {
    spec: { group: string; names: { plural: string; kind: string }; versions: { name: string; served: boolean }[] };
  }
  const definitions = await read(fetch, '/apis/apiextensions.k8s.io/v1/customresourcedefinitions');
  return [...definitions.values()].flatMap((each) => {
    const { group, names, versions } = (each as Definition).spec;
    const served = versions.find((version) => version.served);
    return served ? [{ kind: `${names.kind}.${group}`, path: `/apis/${group}/${served.name}/${names.plural}` }] : [];
  });
}

async function read(fetch: Fetch, path: string): Promise<Map<string, KubeObject>> {
  const response = await fetch(path);
  if (response.status === 410) throw new Expired();
  // a kind that was not defined yet has no objects
  if (response.status === 404) return new Map();
  const body = (await response.json()) as { items?: KubeObject[]; message?: string };
  if (!response.ok) throw new Error(body.message ?? `the server responded with status ${response.status}`);
  return new Map((body.items ?? []).map((item) => [keyOf(item), item]));
}

function changesOf(
  kind: string,
  older: ReadonlyMap<string, KubeObject>,
  newer: ReadonlyMap<string, KubeObject>,
): ObjectChange[] {
  const keyFor = ({ metadata: { namespace, name } }: KubeObject) => ({ kind, namespace, name });
  const changes: ObjectChange[] = [];
  for (const [key, after] of newer) {
    const before = older.get(key);
    // A recreated object is a different object.
    if (!before || before.metadata.uid !== after.metadata.uid) {
      changes.push({ key: keyFor(after), how: 'made', fields: [] });
      continue;
    }
    if (before.metadata.resourceVersion === after.metadata.resourceVersion) continue;
    const fields = fieldChanges(before, after);
    if (fields.length > 0) changes.push({ key: keyFor(after), how: 'changed', fields });
  }
  for (const [key, before] of older)
    if (!newer.has(key)) changes.push({ key: keyFor(before), how: 'gone', fields: [] });
  return changes;
}
