// The API path of a selected object. That of a custom resource comes from discovery.

import { type ObjectKey, pathOf } from '../state/kube.ts';
import type { Workspace } from '../state/workspace.svelte.ts';

export async function objectPath(page: Workspace, key: ObjectKey): Promise<string | undefined> {
  if (!key.kind.includes('.')) return pathOf(key);
  const { customKindPath } = await import('../../client/custom-kinds.ts');
  const get = (path: string) => page.read(path).then((response) => (response.ok ? response.json() : undefined));
  const collection = await customKindPath(get, key.kind, key.namespace);
  return collection && `${collection}/${encodeURIComponent(key.name)}`;
}
