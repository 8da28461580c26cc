// Holds the configuration of every proxy, and delivers it.
// Invariant: a proxy gets only the configuration of the pod that its token is bound to.

import type { Clock } from '../../../base/env/clock.ts';
import { readJson } from '../../../base/lib/http/body.ts';
import { HttpError, type HttpResponse } from '../../../base/lib/http/message.ts';
import type { ServerRequest } from '../../../base/lib/http/server.ts';
import type { Pod } from '../../../kubernetes/api/generated/types.ts';
import type { ConfigRequest } from '../../routing/config-protocol.ts';
import { ProxyConfigServer } from '../../routing/config-server.ts';
import type { AddonContext } from '../../shared/run-controllers.ts';
import { proxyTypeOf, type SyncStatus, workloadOf } from '../api/index.ts';
import type { MeshProxyConfig } from '../proxy/config.ts';

const proxyId = ({ metadata }: Pod) => `${metadata.name}.${metadata.namespace}`;

/** A ServiceAccount's user name is system:serviceaccount:NAMESPACE:NAME. */
const namespaceOf = (username: string) => username.split(':')[2];

const maxRequestBytes = 64 * 1024;
const tokenAudiences = ['istio-ca'];

function statusOf(synced: boolean, error: string | undefined): SyncStatus['status'] {
  if (synced) return 'SYNCED';
  return error ? 'ERROR' : 'STALE';
}

export class DiscoveryServer extends ProxyConfigServer<MeshProxyConfig> {
  readonly #clock: Clock;
  readonly #pushed = new Map<string, { pod: Pod; config: MeshProxyConfig; pushedAt: number }>();

  constructor({ host, client }: Pick<AddonContext, 'host' | 'client'>) {
    super(host, client, () => {}, tokenAudiences);
    this.#clock = host.clock;
  }

  configOf(pod: Pod): MeshProxyConfig | undefined {
    return this.#pushed.get(proxyId(pod))?.config;
  }

  /** The pod of the proxy that sent a request. */
  async podOf(request: ServerRequest): Promise<Pod | undefined> {
    const { username, pod } = await this.authenticate(request);
    return this.#pushed.get(`${pod}.${namespaceOf(username)}`)?.pod;
  }

  push(pod: Pod, config: MeshProxyConfig): void {
    const { namespace, serviceAccount } = workloadOf(pod);
    this.set(proxyId(pod), { namespace, name: serviceAccount }, config);
    this.#pushed.set(proxyId(pod), { pod, config, pushedAt: this.#clock.now() });
  }

  /** Forgets the configurations of all other pods. */
  retain(pods: readonly Pod[]): void {
    const uids = new Set(pods.map(({ metadata }) => metadata.uid));
    for (const [id, { pod }] of this.#pushed) {
      if (uids.has(pod.metadata.uid)) continue;
      this.#pushed.delete(id);
      this.delete(id);
    }
  }

  override async handle(request: ServerRequest): Promise<HttpResponse> {
    const { username, pod } = await this.authenticate(request);
    const own = `${pod}.${namespaceOf(username)}`;
    const body = await readJson<Partial<ConfigRequest> | null>(request, maxRequestBytes);
    if (body?.name !== own) throw new HttpError(403, `this token may read only the configuration of ${own}`);
    return super.handle({ ...request, body: JSON.stringify(body) });
  }

  syncStatus(): SyncStatus[] {
    return [...this.#pushed].flatMap(([proxy, { pod, pushedAt }]) =>
      this.proxies(proxy).map(
        ({ synced, error }): SyncStatus => ({
          proxy,
          type: proxyTypeOf(pod)!,
          status: statusOf(synced, error),
          error,
          pushedAt,
        }),
      ),
    );
  }
}
