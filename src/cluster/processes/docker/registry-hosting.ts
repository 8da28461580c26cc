// Tells tools such as Tilt where they can push images, in the ConfigMap of KEP-1755.
// Invariants: it names a host only while the registry add-on's port is published on the computer; a ConfigMap that the
// user has written, for a registry of their own, is left alone.

import { addonLabel, managerName } from '../../../kubernetes/api/addon-state.ts';
import { configMaps, ignoreNotFound, type RestClient } from '../../../kubernetes/client/index.ts';
import type { PublishedPort } from '../../../kubernetes/cri/docker-control.ts';
import type { PortToPublish } from './ports-to-publish.ts';

const key = { namespace: 'kube-public', name: 'local-registry-hosting' };
const dataKey = 'localRegistryHosting.v1';
/** Tilt prints this if there is no host. */
const help = 'help: "Start the cluster with: drydock up --addons=registry"\n';

const isAddonsRegistry = ({ object: { metadata }, request }: PortToPublish) =>
  request.isRegistry && metadata.namespace === 'kube-system' && metadata.labels?.[addonLabel] === 'registry';

export class RegistryHosting {
  readonly #client: RestClient;
  #written: string | undefined;

  /** @param client its user agent is the add-on manager's */
  constructor(client: RestClient) {
    this.#client = client;
  }

  /** Takes what this node has requested, and the results, which only one node has for Services. */
  async update(ports: readonly PortToPublish[], results: readonly PublishedPort[]): Promise<void> {
    const index = ports.findIndex(isAddonsRegistry);
    const result = results[index];
    if (index !== -1 && !result) this.#written = undefined;
    else await this.#write(result?.error ? undefined : result?.localPort);
  }

  /** The engine pushes to this port, and pulls from it. */
  async #write(localPort: number | undefined): Promise<void> {
    const text = (localPort ? `host: "localhost:${localPort}"\n` : '') + help;
    // A host is checked each time, because a node that lags may have overwritten it, or the user may have deleted it.
    if (!localPort && text === this.#written) return;
    const data = { [dataKey]: text };
    const live = await this.#client.get(configMaps, key).catch(ignoreNotFound);
    const isOurs = live?.metadata.managedFields?.every(({ manager }) => manager === managerName);
    if (!live) await this.#client.create(configMaps, { metadata: key, data });
    else if (isOurs && live.data?.[dataKey] !== text) await this.#client.update(configMaps, { ...live, data });
    this.#written = text;
  }
}
