// The API path of a selected object. That of a custom resource comes from discovery.

import { collectionPath, isValidPathSegmentName, pathSegment } from '../../api/paths.ts';
import type { Connection } from './connection.svelte.ts';
import { kinds, type ObjectKey, pathOf } from './kube.ts';

export async function objectPath(connection: Connection, key: ObjectKey): Promise<string | undefined> {
  // A link or an object reference can hold a name that no object has.
  if (!key.name || [key.name, key.namespace ?? ''].flatMap(isValidPathSegmentName).length > 0) return undefined;
  if (kinds[key.kind]) return pathOf(key);
  if (!key.kind.includes('.')) {
    const { resources } = await import('../../api/resources.ts');
    const resource = resources.find(({ kind }) => kind === key.kind);
    return resource && `${collectionPath(resource, key.namespace)}/${pathSegment(key.name)}`;
  }
  const { customKindPath } = await import('../../client/discovery/custom-kinds.ts');
  const get = (path: string) => connection.read(path).then((response) => (response.ok ? response.json() : undefined));
  const collection = await customKindPath(get, key.kind, key.namespace);
  return collection && `${collection}/${pathSegment(key.name)}`;
}
