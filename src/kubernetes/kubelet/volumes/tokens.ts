// Obtains and rotates service account tokens with the TokenRequest API. Upstream: pkg/kubelet/token.
// Invariant: a returned token is within 80 % of its lifetime and less than 24 h old, so a program that rereads the file
// periodically never uses an expired one.

import type { Env } from '../../../base/env/env.ts';
import type { Pod } from '../../api/generated/types.ts';
import { serviceAccounts } from '../../client/resources.ts';
import type { RestClient } from '../../client/rest/rest-client.ts';

interface Cached {
  token: string;
  refreshAt: number;
}

interface TokenResponse {
  status?: { token?: string; expirationTimestamp?: string };
}

const maxAgeMs = 24 * 3600_000;
/** The share of its lifetime after which a token is refreshed. */
const refreshFraction = 0.8;

export class TokenManager {
  private readonly env: Env;
  private readonly client: RestClient;
  private readonly cache = new Map<string, Cached>();

  constructor(env: Env, client: RestClient) {
    this.env = env;
    this.client = client;
  }

  /** A token bound to the pod, and its refresh time (cluster ms). */
  async get(pod: Pod, audience: string | undefined, expirationSeconds: number): Promise<Cached> {
    const { namespace = '', name, uid = '' } = pod.metadata;
    const account = pod.spec?.serviceAccountName || 'default';
    const key = [uid, account, audience ?? '', expirationSeconds].join(' ');
    const known = this.cache.get(key);
    const now = this.env.clock.now();
    if (known && now < known.refreshAt) return known;
    const path = this.client.path(serviceAccounts, namespace, account, 'token');
    const response = await this.client.request<TokenResponse>('POST', path, {
      body: {
        apiVersion: 'authentication.k8s.io/v1',
        kind: 'TokenRequest',
        metadata: { name: account, namespace },
        spec: {
          audiences: audience ? [audience] : [],
          expirationSeconds,
          boundObjectRef: { apiVersion: 'v1', kind: 'Pod', name, uid },
        },
      },
    });
    const expires = Date.parse(response.status?.expirationTimestamp ?? '') || now + expirationSeconds * 1000;
    const refreshAt = now + Math.min(maxAgeMs, (expires - now) * refreshFraction);
    const fresh = { token: response.status?.token ?? '', refreshAt };
    this.cache.set(key, fresh);
    return fresh;
  }

  forget(podUid: string): void {
    for (const key of this.cache.keys()) if (key.startsWith(`${podUid} `)) this.cache.delete(key);
  }
}
