// The API path of a selected object. That of a custom resource comes from discovery.

import { collectionPath, isValidPathSegmentName, pathSegment } from '../../kubernetes/api/paths.ts';
import type { Connection } from './connection.svelte.ts';
import { kinds, type ObjectKey, pathOf } from './kube.ts';

export async function objectPath(connection: Connection, key: ObjectKey): Promise<string | undefined> {
  if (!key.name) return undefined;
  // A link or an object reference can hold a name that no object has.
  const nameErrors = [key.name, key.namespace ?? ''].flatMap(isValidPathSegmentName);
  if (nameErrors.length > 0) return undefined;
  // The table of all built-in resources is loaded only for a kind that the page does not list.
  if (kinds[key.kind]) return pathOf(key);
  // The kind of a custom resource includes its API group.
  const isBuiltIn = !key.kind.includes('.');
  if (isBuiltIn) {
    const { resources } = await import('../../kubernetes/api/resources.ts');
    const resource = resources.find(({ kind }) => kind === key.kind);
    return resource && `${collectionPath(resource, key.namespace)}/${pathSegment(key.name)}`;
  }
  const { customKindPath } = await import('../../kubernetes/client/discovery/custom-kinds.ts');
  const get = (path: string) => connection.read(path).then((response) => (response.ok ? response.json() : undefined));
  const collection = await customKindPath(get, key.kind, key.namespace);
  return collection && `${collection}/${pathSegment(key.name)}`;
}
