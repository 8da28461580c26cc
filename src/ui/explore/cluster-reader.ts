// What the dialog reads from the page's cluster.

import type { CustomResourceDefinition } from '../../kubernetes/api/generated/types.ts';
import {
  discoverResources,
  type KubernetesObject,
  RestClient,
  resourceForKind,
} from '../../kubernetes/client/index.ts';
import { fetchAt } from '../../kubernetes/client/rest/at-revision.ts';
import type { ProposalSource } from './proposal.ts';

interface ClusterReader extends Pick<ProposalSource, 'read'> {
  definitions: CustomResourceDefinition[];
}

const definitionsPath = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
/** Not found, and compacted. */
const absentStatuses = [404, 410];

export async function openClusterReader(
  fetch: (path: string, init?: RequestInit) => Promise<Response>,
): Promise<ClusterReader> {
  const client = new RestClient({ fetch, server: '', userAgent: 'explore' });
  const [{ resources }, { items }] = await Promise.all([
    discoverResources(client),
    client.request<{ items: CustomResourceDefinition[] }>('GET', definitionsPath),
  ]);
  return {
    definitions: items.map((item) => ({
      ...item,
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
    })),
    async read({ apiVersion = 'v1', kind, namespace, name }, revision) {
      const resource = resourceForKind(resources, apiVersion, kind);
      if (!resource) return undefined;
      // Only logs depend on the time.
      const response = await fetchAt(fetch, { revision, time: 0 })(client.path(resource, namespace, name));
      const body = await response.json();
      if (response.ok) return body as KubernetesObject;
      if (absentStatuses.includes(response.status)) return undefined;
      throw new Error(body.message);
    },
  };
}
