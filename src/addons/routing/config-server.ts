// The controller's side of configuration delivery.
// Invariant: a configuration, which may contain private keys, is sent only to its ServiceAccount.

import { gzipSync } from 'fflate';
import { type Cancel, timeoutSignal } from '../../base/env/clock.ts';
import { onAbort } from '../../base/lib/async/on-abort.ts';
import { toBytes } from '../../base/lib/encoding/bytes.ts';
import { readJson } from '../../base/lib/http/body.ts';
import { HttpError, HttpHeaders, type HttpResponse, pathOf, textResponse } from '../../base/lib/http/message.ts';
import { type ServerRequest, serveHttp } from '../../base/lib/http/server.ts';
import type { Duplex } from '../../base/lib/socket.ts';
import type { TokenReview } from '../../kubernetes/api/generated/types.ts';
import type { RestClient } from '../../kubernetes/client/index.ts';
import type { ContainerHost } from '../../kubernetes/cri/hosted-container.ts';
import { type ConfigRequest, configPath, pollDuration } from './config-protocol.ts';
import type { ProxyConfig } from './model.ts';
import { configPort } from './proxy-container.ts';

/** A proxy that does not poll again within this time counts as disconnected. */
const repollTimeoutMs = 10_000;
const maxRequestBytes = 64 * 1024;

interface Identity {
  username: string;
  pod: string;
}

interface Subscriber extends Identity, ConfigRequest {
  wake?: () => void;
  cancelExpiry?: Cancel;
}

interface ProxyStatus {
  pod: string;
  /** It has applied the current version without errors. */
  synced: boolean;
  error?: string;
}

type Client = Pick<RestClient, 'request'>;

export class ProxyConfigServer<Config = ProxyConfig> {
  readonly #host: ContainerHost;
  readonly #client: Client;
  readonly #onStatusChange: (name: string) => void;
  readonly #configs = new Map<string, { username: string; json: string; version: string }>();
  readonly #subscribers = new Map<string, Subscriber>();
  /** A token is reviewed once per connection, so connected proxies cause no API traffic. */
  readonly #identities = new WeakMap<Duplex, Identity & { token: string }>();
  readonly #audiences: string[] | undefined;
  #revision = 0;

  /** Tokens must be for one of `audiences`, by default the API server. */
  constructor(host: ContainerHost, client: Client, onStatusChange: (name: string) => void, audiences?: string[]) {
    this.#audiences = audiences;
    this.#host = host;
    this.#client = client;
    this.#onStatusChange = onStatusChange;
  }

  set(name: string, serviceAccount: { namespace: string; name: string }, config: Config): void {
    const username = `system:serviceaccount:${serviceAccount.namespace}:${serviceAccount.name}`;
    const json = JSON.stringify(config);
    const current = this.#configs.get(name);
    if (current?.json === json && current.username === username) return;
    // The time distinguishes the versions of a restarted controller.
    const version = `${new Date(this.#host.clock.now()).toISOString()}/${++this.#revision}`;
    this.#configs.set(name, { username, json, version });
    for (const subscriber of this.#subscribers.values()) if (subscriber.name === name) subscriber.wake?.();
  }

  /** Running proxies keep what they have. */
  delete(name: string): void {
    this.#configs.delete(name);
  }

  /** The connected proxies. After a restart of the controller, they take a few seconds to reconnect. */
  proxies(name: string): ProxyStatus[] {
    const config = this.#configs.get(name);
    return [...this.#subscribers.values()]
      .filter((subscriber) => subscriber.name === name && subscriber.username === config?.username)
      .map(({ pod, version, error }) => ({ pod, synced: version === config?.version && !error, error }));
  }

  isApplied(name: string): boolean {
    const proxies = this.proxies(name);
    return proxies.length > 0 && proxies.every(({ synced }) => synced);
  }

  async handle(request: ServerRequest): Promise<HttpResponse> {
    if (request.method !== 'POST' || pathOf(request) !== configPath) return textResponse(404, 'not found\n');
    const { username, pod } = await this.authenticate(request);
    const { name, version, error } = (await readJson<Partial<ConfigRequest> | null>(request, maxRequestBytes)) ?? {};
    if (typeof name !== 'string') throw new HttpError(400, 'name is required');
    const subscriber: Subscriber = { username, pod, name, version, error: error && String(error) };
    const key = `${username}/${pod}`;
    this.#setSubscriber(key, subscriber);
    try {
      return this.#update(subscriber) ?? (await this.#awaitUpdate(subscriber, request.signal));
    } finally {
      const expire = () => {
        if (this.#subscribers.get(key) === subscriber) this.#setSubscriber(key, undefined);
      };
      if (request.signal.aborted) expire();
      else subscriber.cancelExpiry = this.#host.clock.after(repollTimeoutMs, expire);
    }
  }

  #update({ name, username, version }: Subscriber): HttpResponse | undefined {
    const config = this.#configs.get(name);
    if (config && config.username !== username)
      throw new HttpError(403, `${username} may not read the configuration ${JSON.stringify(name)}`);
    if (!config || config.version === version) return undefined;
    // Every byte costs CPU in two emulated kernels, and configurations are repetitive.
    const body = gzipSync(toBytes(`{"version":"${config.version}","config":${config.json}}`), { level: 1, mtime: 0 });
    return {
      status: 200,
      headers: new HttpHeaders({ 'content-type': 'application/json', 'content-encoding': 'gzip' }),
      body,
    };
  }

  async #awaitUpdate(subscriber: Subscriber, disconnected: AbortSignal): Promise<HttpResponse> {
    const { signal, cancel } = timeoutSignal(this.#host.clock, pollDuration, disconnected);
    await new Promise<void>((resolve) => {
      subscriber.wake = resolve;
      onAbort(signal, resolve);
    });
    cancel();
    // A new connection may reach a replica that has the configuration.
    const headers = this.#configs.has(subscriber.name) ? undefined : { connection: 'close' };
    return this.#update(subscriber) ?? textResponse(204, '', headers);
  }

  #setSubscriber(key: string, next: Subscriber | undefined): void {
    const previous = this.#subscribers.get(key);
    previous?.cancelExpiry?.();
    if (next) this.#subscribers.set(key, next);
    else this.#subscribers.delete(key);
    if (previous?.name === next?.name && previous?.version === next?.version && previous?.error === next?.error) return;
    for (const name of new Set([previous?.name, next?.name]))
      if (name !== undefined && this.#configs.has(name) && !this.#host.signal.aborted) this.#onStatusChange(name);
  }

  /** Rejects with a 401 error unless the request has the token of a pod. */
  async authenticate({ headers, transport }: ServerRequest): Promise<Identity> {
    const token = /^Bearer (\S+)$/.exec(headers.get('authorization') ?? '')?.[1];
    if (!token) throw new HttpError(401, 'a ServiceAccount token is required');
    const known = this.#identities.get(transport);
    if (known?.token === token) return known;
    const { status } = await this.#client.request<TokenReview>('POST', '/apis/authentication.k8s.io/v1/tokenreviews', {
      body: {
        apiVersion: 'authentication.k8s.io/v1',
        kind: 'TokenReview',
        spec: { token, audiences: this.#audiences },
      },
    });
    const username = status?.user?.username;
    const pod = status?.user?.extra?.['authentication.kubernetes.io/pod-name']?.[0];
    if (!status?.authenticated || !username || !pod)
      throw new HttpError(401, 'the token is invalid or not bound to a pod');
    this.#identities.set(transport, { username, pod, token });
    return { username, pod };
  }
}

/** The client needs permission to create TokenReviews. `onStatusChange` reports a change made by a proxy. */
export async function serveProxyConfigs(
  host: ContainerHost,
  client: Client,
  onStatusChange: (name: string) => void,
): Promise<ProxyConfigServer> {
  const server = new ProxyConfigServer(host, client, onStatusChange);
  await serveHttp(host, configPort, (request) => server.handle(request));
  return server;
}
