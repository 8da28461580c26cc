// API discovery, both legacy (one document per group version) and aggregated (apidiscovery.k8s.io/v2).

import { withCrypto } from '../../../base/env/crypto.ts';
import { compareStrings } from '../../../base/lib/compare-strings.ts';
import { getOrInsert } from '../../../base/lib/maps.ts';
import { compareApiVersions } from '../../api/util/compare-api-versions.ts';
import type { Catalog } from '../registry/catalog.ts';
import { apiVersionOf, type ResourceInfo } from '../registry/resource.ts';

/** A group version served by an aggregated API server. */
export interface RemoteApi {
  group: string;
  version: string;
  resources: Pick<
    ResourceInfo,
    'resource' | 'singular' | 'kind' | 'namespaced' | 'verbs' | 'shortNames' | 'categories'
  >[];
}

type Listed = RemoteApi['resources'][number] & Pick<ResourceInfo, 'group' | 'version' | 'custom' | 'subresources'>;

interface Sources {
  catalog: Catalog;
  remoteApis: readonly RemoteApi[];
}

interface GroupVersions {
  group: string;
  versions: Map<string, Listed[]>;
}

const byResourceName = (a: Listed, b: Listed) => (a.resource < b.resource ? -1 : 1);

function groups({ catalog, remoteApis }: Sources): GroupVersions[] {
  const found = new Map<string, GroupVersions>();
  const add = (group: string, version: string, resources: Listed[]) => {
    const entry = getOrInsert(found, group, () => ({ group, versions: new Map<string, Listed[]>() }));
    const list = entry.versions.get(version) ?? [];
    for (const each of resources) list.push(each);
    entry.versions.set(version, list);
  };
  // CRD groups have equal priority and are sorted by name, which decides how kubectl resolves an ambiguous name.
  const rank = ({ custom, group }: ResourceInfo) => (custom ? group : '');
  const local = [...catalog.all()].map(({ resource }) => resource);
  local.sort((a, b) => compareStrings(rank(a), rank(b)));
  for (const resource of local) add(resource.group, resource.version, [resource]);
  for (const { group, version, resources } of remoteApis) {
    add(
      group,
      version,
      resources.map((each) => ({ ...each, group, version, custom: true, subresources: [] })),
    );
  }
  for (const entry of found.values())
    entry.versions = new Map([...entry.versions].sort(([a], [b]) => compareApiVersions(a, b)));
  return [...found.values()];
}

function apiGroup({ group, versions }: GroupVersions) {
  const list = [...versions.keys()].map((version) => ({ groupVersion: apiVersionOf(group, version), version }));
  return { name: group, versions: list, preferredVersion: list[0] };
}

export function apiGroupList(sources: Sources) {
  return {
    kind: 'APIGroupList',
    apiVersion: 'v1',
    groups: groups(sources)
      .filter(({ group }) => group !== '')
      .map(apiGroup),
  };
}

export function apiGroupDocument(sources: Sources, group: string) {
  const found = groups(sources).find((entry) => entry.group === group);
  return found && { kind: 'APIGroup', apiVersion: 'v1', ...apiGroup(found) };
}

export const apiVersions = (host: string) => ({
  kind: 'APIVersions',
  versions: ['v1'],
  serverAddressByClientCIDRs: [{ clientCIDR: '0.0.0.0/0', serverAddress: host }],
});

const storageHashBytes = 8;

/** Upstream's discovery.StorageVersionHash. Undefined if the storage version is not served. */
async function storageVersionHash(catalog: Catalog, resource: ResourceInfo): Promise<string | undefined> {
  const { storagePrefix, storageVersion } = resource;
  const stored =
    storageVersion === undefined
      ? [...catalog.all()].find(({ resource: each }) => each.storagePrefix === storagePrefix && !each.fromStorage)
      : catalog.find(resource.group, storageVersion, resource.resource);
  if (!stored) return undefined;
  const { group, version, kind } = stored.resource;
  const text = new TextEncoder().encode(`${group}/${version}/${kind}`);
  const digest = await withCrypto((subtle) => subtle.digest('SHA-256', text));
  return btoa(String.fromCharCode(...new Uint8Array(digest, 0, storageHashBytes)));
}

function legacyEntries(resource: ResourceInfo, hash: string | undefined) {
  return [
    {
      name: resource.resource,
      singularName: resource.singular,
      namespaced: resource.namespaced,
      kind: resource.kind,
      verbs: resource.verbs,
      ...(resource.shortNames.length > 0 && { shortNames: resource.shortNames }),
      ...(resource.categories.length > 0 && { categories: resource.categories }),
      ...(hash && { storageVersionHash: hash }),
    },
    ...resource.subresources.map((sub) => ({
      name: `${resource.resource}/${sub.name}`,
      singularName: '',
      namespaced: resource.namespaced,
      ...(sub.group !== undefined && { group: sub.group, version: sub.version }),
      kind: sub.kind,
      verbs: sub.verbs,
    })),
  ];
}

/** /api/v1 and /apis/<group>/<version>: each resource followed by its subresources. */
export async function apiResourceList(catalog: Catalog, group: string, version: string) {
  const list = [...catalog.all()]
    .map(({ resource }) => resource)
    .filter((each) => each.group === group && each.version === version);
  if (list.length === 0) return undefined;
  const hashes = new Map<ResourceInfo, string | undefined>();
  for (const each of list) {
    if (each.verbs.includes('watch')) hashes.set(each, await storageVersionHash(catalog, each));
  }
  const resources = list.sort(byResourceName).flatMap((each) => legacyEntries(each, hashes.get(each)));
  return {
    kind: 'APIResourceList',
    ...(group !== '' && { apiVersion: 'v1' }),
    groupVersion: apiVersionOf(group, version),
    resources,
  };
}

/** The group and version of a responseKind. Built-in kinds omit them unless they differ from the resource's. */
function responseGroupVersion(resource: Listed, subresource?: { group?: string; version?: string }) {
  const fallback = resource.custom ? resource : { group: '', version: '' };
  return { group: subresource?.group ?? fallback.group, version: subresource?.version ?? fallback.version };
}

function aggregatedEntry(resource: Listed) {
  return {
    resource: resource.resource,
    responseKind: { ...responseGroupVersion(resource), kind: resource.kind },
    scope: resource.namespaced ? 'Namespaced' : 'Cluster',
    singularResource: resource.singular,
    verbs: resource.verbs,
    ...(resource.shortNames.length > 0 && { shortNames: resource.shortNames }),
    ...(resource.categories.length > 0 && { categories: resource.categories }),
    ...(resource.subresources.length > 0 && {
      subresources: resource.subresources.map((sub) => ({
        subresource: sub.name,
        responseKind: { ...responseGroupVersion(resource, sub), kind: sub.kind },
        verbs: sub.verbs,
      })),
    }),
  };
}

/** The aggregated document of /api (the core group) or /apis (all others). */
export function aggregated(sources: Sources, core: boolean) {
  const items = groups(sources)
    .filter(({ group }) => (group === '') === core)
    .map(({ group, versions }) => ({
      metadata: group === '' ? {} : { name: group },
      versions: [...versions].map(([name, list]) => ({
        version: name,
        resources: [...list].sort(byResourceName).map(aggregatedEntry),
        freshness: 'Current',
      })),
    }));
  return { kind: 'APIGroupDiscoveryList', apiVersion: 'apidiscovery.k8s.io/v2', metadata: {}, items };
}
