// Resolves names such as "Pod", "pods", "po" and "deployments.apps". An unknown name repeats discovery, to find new CRDs.

import {
  type DiscoveredResource,
  discoverResources,
  groupResource,
  type RestClient,
} from '../../kubernetes/client/index.ts';

/** The resource for a name, if any. The core and apps groups take precedence. */
export function findKind(resources: readonly DiscoveredResource[], name: string): DiscoveredResource | undefined {
  const wanted = name.toLowerCase();
  const named = resources.find((each) => {
    const kind = each.kind.toLowerCase();
    const names = [
      each.resource,
      groupResource(each),
      kind,
      `${kind}.${each.group}`,
      `${each.group}/${each.version}/${kind}`,
    ];
    return names.includes(wanted);
  });
  return named ?? resources.find(({ shortNames }) => shortNames?.includes(wanted));
}

export class Kinds {
  readonly #client: RestClient;
  #known: Promise<readonly DiscoveredResource[]> | undefined;

  constructor(client: RestClient) {
    this.#client = client;
  }

  async #find(name: string): Promise<DiscoveredResource | undefined> {
    this.#known ??= discoverResources(this.#client).then(({ resources }) => resources);
    try {
      return findKind(await this.#known, name);
    } catch (error) {
      this.#known = undefined;
      throw error;
    }
  }

  /** Rejects if the cluster has no such kind. */
  async of(name: string): Promise<DiscoveredResource> {
    let found = await this.#find(name);
    if (!found) {
      this.#known = undefined;
      found = await this.#find(name);
    }
    if (!found) throw new Error(`the cluster has no kind "${name}": kubectl api-resources lists those it has`);
    return found;
  }

  /** The resource for an object's apiVersion and kind. */
  async ofObject({ apiVersion, kind }: { apiVersion: string; kind: string }): Promise<DiscoveredResource> {
    const group = apiVersion.includes('/') ? apiVersion.slice(0, apiVersion.indexOf('/')) : '';
    return this.of(group === '' ? kind : `${kind}.${group}`);
  }
}
