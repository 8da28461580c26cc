// Reads what the cluster knows about the kind that a condition names.

import { qualifiedKind } from '../../base/lib/qualified-kind.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { apiPath } from '../../kubernetes/api/paths.ts';
import {
  type AggregatedList,
  collectionPathOf,
  fromAggregated,
  match,
  type Resource,
} from '../../tools/kubectl/rest/discovery.ts';
import type { Look } from '../check.ts';
import type { Condition } from './condition.ts';
import { type KnownKind, kindsDefinedBy } from './known-kinds.ts';
import { type Evidence, isBuiltInKind } from './vocabulary.ts';

export interface ListedObject {
  metadata: { name: string; labels?: Record<string, string>; deletionTimestamp?: string };
}

const discoveryCache = new WeakMap<Cluster, Resource[]>();

async function discover(cluster: Cluster): Promise<Resource[]> {
  const accept = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList';
  const documents = await Promise.all(
    ['/api', '/apis'].map(async (path) => {
      const response = await cluster.fetch(path, { headers: { accept } });
      if (!response.ok) throw new Error(`the API server returned ${response.status} for ${path}`);
      return (await response.json()) as AggregatedList;
    }),
  );
  const { resources } = fromAggregated(documents);
  discoveryCache.set(cluster, resources);
  return resources;
}

/** Undefined for an unknown kind. CRDs come and go during a lesson, so a miss or a 404 repeats the discovery. */
export async function listKind(context: Look, kind: string, namespace: string) {
  const listIn = async (resources: Resource[]) => {
    const resource = match(resources, kind);
    if (!resource) return undefined;
    const list = await context.get<{ items?: ListedObject[] }>(collectionPathOf(resource, namespace));
    if (!list) return undefined;
    // The bare kind may resolve to a resource of another API group.
    const isShadowed = match(resources, resource.kind)?.group !== resource.group;
    const kindName = isShadowed ? `${resource.kind}.${resource.group}` : resource.kind;
    return { resource, kindName, items: list.items ?? [] };
  };
  const listed = await listIn(discoveryCache.get(context.cluster) ?? []);
  return listed ?? listIn(await discover(context.cluster));
}

async function definitionsOf(context: Look, resource: Resource): Promise<KnownKind[]> {
  const name = `${resource.name}.${resource.group}`;
  const crd = await context.get<object>(apiPath`/apis/apiextensions.k8s.io/v1/customresourcedefinitions/${name}`);
  return crd ? kindsDefinedBy(crd) : [{ ...resource, origin: 'add-on' }];
}

function hasExisted({ trace }: Look, kind: string): boolean {
  return trace.events({ gates: ['committed'] }).some(({ subject }) => {
    const names = subject ? [subject.kind, qualifiedKind(subject)] : [];
    return names.some((name) => name.toLowerCase() === kind.toLowerCase());
  });
}

/** A built-in kind needs no request, so that its conditions are judged even while the API server is down. */
export async function evidenceFor(context: Look, condition: Condition): Promise<Evidence | undefined> {
  if (!('kind' in condition) || !condition.kind || isBuiltInKind(condition.kind)) return undefined;
  const listed = await listKind(context, condition.kind, condition.type === 'object' ? condition.namespace : 'default');
  if (!listed) return { served: [], objects: [], hasExisted: hasExisted(context, condition.kind) };
  return { served: await definitionsOf(context, listed.resource), objects: listed.items, hasExisted: true };
}
