// Finds the URL of a custom resource from its qualified kind, through discovery.

import { splitKind } from '../../../base/lib/qualified-kind.ts';
import type { APIGroup, APIResourceList } from '../../api/generated/types.ts';
import { apiPath } from '../../api/paths.ts';

/**
 * The path of the collection, or undefined if the kind is not served.
 * @param get returns the JSON at a path, or undefined for a 404
 */
export async function customKindPath(
  get: (path: string) => Promise<unknown>,
  qualified: string,
  namespace?: string,
): Promise<string | undefined> {
  const { kind, group } = splitKind(qualified);
  if (!group) return undefined;
  const served = (await get(`/apis/${encodeURIComponent(group)}`)) as APIGroup | undefined;
  for (const { groupVersion } of served?.versions ?? []) {
    const list = (await get(`/apis/${groupVersion}`)) as APIResourceList | undefined;
    const resource = list?.resources?.find((each) => each.kind === kind && !each.name.includes('/'));
    if (!resource) continue;
    const scope = resource.namespaced && namespace ? apiPath`/namespaces/${namespace}` : '';
    return `/apis/${groupVersion}${scope}/${resource.name}`;
  }
  return undefined;
}
