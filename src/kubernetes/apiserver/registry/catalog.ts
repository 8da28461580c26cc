// The resources currently served: the built-in ones, and those that CRDs add and remove at run time.
//
// Invariants: all versions of a resource share one etcd key prefix. Resources are in discovery order, built-ins first.

import { storagePrefixOf } from '../../api/endpoints/storage-prefix.ts';
import { resources as builtIns, groupKind, groupResource, groupVersion, type Resource } from '../../api/resources.ts';
import type { Store } from '../storage/store.ts';
import type { Checks } from './before-write.ts';
import { Registry } from './registry.ts';
import type { ResourceInfo } from './resource.ts';
import type { Served } from './served.ts';
import type { Strategy } from './strategy.ts';
import type { Conversions } from './versions.ts';

// Deprecation warnings (apimachinery's APILifecycleDeprecated).
const deprecations: Record<string, string> = {
  endpoints: 'v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice',
  componentstatuses: 'v1 ComponentStatus is deprecated in v1.19+',
};

function builtInResource(row: Resource, conversions: Conversions): ResourceInfo {
  const { group, version, kind, plural, singular, shortNames, categories, namespaced, verbs, subresources } = row;
  const resource = plural;
  const conversion = conversions[`${plural}.${groupVersion(row)}`];
  return {
    group,
    version,
    resource,
    kind,
    listKind: `${kind}List`,
    singular,
    shortNames,
    categories,
    namespaced,
    verbs,
    subresources,
    type: row.type,
    apiVersion: groupVersion(row),
    groupResource: groupResource(row),
    // Errors report an Event in the core group, whichever API the request used.
    groupKind: row.kind === 'Event' ? { group: '', kind: 'Event' } : groupKind(row),
    storagePrefix: storagePrefixOf(group, plural, false),
    custom: false,
    selectableFields: [],
    ...(group === '' && deprecations[plural] !== undefined && { deprecation: deprecations[plural] }),
    ...conversion,
  };
}

export class Catalog {
  readonly #store: Store;
  readonly #checks: Checks;
  readonly #served = new Map<string, Served>();
  /** An index of `#served` by plural name, since a lookup by a concatenated key must hash that key first. */
  #byPlural: Map<string, Served[]> | undefined;
  /** Incremented on each change, to invalidate derived documents. */
  generation = 0;

  constructor(
    store: Store,
    checks: Checks,
    strategies: (resource: ResourceInfo) => Strategy,
    conversions: Conversions,
  ) {
    this.#store = store;
    this.#checks = checks;
    for (const row of builtIns) {
      const resource = builtInResource(row, conversions);
      this.add(resource, strategies(resource));
    }
  }

  /** Builds a registry for a resource without serving it. */
  of(resource: ResourceInfo, strategy: Strategy): Served {
    return { resource, registry: new Registry(resource, this.#store, strategy, this.#checks) };
  }

  /** Serves a resource version, replacing any earlier definition. */
  add(resource: ResourceInfo, strategy: Strategy): Served {
    const { group, version, storagePrefix } = resource;
    const served = this.of(resource, strategy);
    this.#served.set(`${group}/${version}/${resource.resource}`, served);
    // Reviews, bindings and metrics are never stored, so they need no watch cache.
    if (resource.verbs.includes('watch')) this.#store.cache.collection(storagePrefix);
    this.#changed();
    return served;
  }

  remove(group: string, version: string, resource: string): void {
    const key = `${group}/${version}/${resource}`;
    const served = this.#served.get(key);
    if (!served) return;
    this.#served.delete(key);
    const { storagePrefix } = served.resource;
    if (![...this.#served.values()].some((other) => other.resource.storagePrefix === storagePrefix))
      this.#store.cache.drop(storagePrefix);
    this.#changed();
  }

  #changed(): void {
    this.generation++;
    this.#byPlural = undefined;
  }

  #named(plural: string): Served[] | undefined {
    this.#byPlural ??= Map.groupBy(this.#served.values(), ({ resource }) => resource.resource);
    return this.#byPlural.get(plural);
  }

  find(group: string, version: string, plural: string): Served | undefined {
    return this.#named(plural)?.find(({ resource }) => resource.group === group && resource.version === version);
  }

  /** Finds the first served version of a resource. */
  findAny(group: string, plural: string): Served | undefined {
    return this.#named(plural)?.find(({ resource }) => resource.group === group);
  }

  findKind(group: string, version: string, kind: string): Served | undefined {
    for (const served of this.#served.values())
      if (served.resource.group === group && served.resource.version === version && served.resource.kind === kind)
        return served;
    return undefined;
  }

  /** For the server's own use. Throws when there is no such built-in. */
  registry(group: string, resource: string): Registry {
    const served = this.findAny(group, resource);
    if (!served) throw new Error(`no such resource: ${resource}.${group}`);
    return served.registry;
  }

  all(): IterableIterator<Served> {
    return this.#served.values();
  }

  hasGroupVersion(group: string, version: string): boolean {
    for (const { resource } of this.all()) if (resource.group === group && resource.version === version) return true;
    return false;
  }
}
