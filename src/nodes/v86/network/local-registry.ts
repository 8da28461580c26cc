// Reaches the registry at a port of a node's localhost: a container that publishes the port, a hostPort, a NodePort,
// or a Service with `localhostLabel`.
// Invariant: requests go to that port only, so neither images nor credentials leave the cluster.

import { type Clock, sleep, timeoutSignal } from '../../../base/env/clock.ts';
import { onAbort } from '../../../base/lib/async/on-abort.ts';
import { messageOf } from '../../../base/lib/errors.ts';
import { exchangeHttp } from '../../../base/lib/http/fetch-client.ts';
import type { Service } from '../../../kubernetes/api/generated/types.ts';
import { localhostLabel, localhostPortOf, serviceOnLocalhost } from '../../../kubernetes/api/localhost-service.ts';
import type { RegistryFetch } from '../../image-store/registry-client.ts';
import type { Agent } from '../../machine/agent.ts';
import { asDuplex, dialError } from '../containers/process.ts';

export interface NodeAccess {
  ip: string;
  /** GETs a path of the API server as the node. */
  fetchApi(path: string, signal: AbortSignal): Promise<Response>;
}

/** Milliseconds. */
const timeouts = { lookup: 5000, request: 60_000, transfer: 600_000 };
const refusalRetries = 4;
const refusalRetryMs = 500;

export class LocalRegistries {
  readonly #agent: Agent;
  readonly #clock: Clock;
  readonly #node: NodeAccess;
  /** The last list, which is used while the API server is down. */
  #services: Service[] = [];

  constructor(agent: Agent, clock: Clock, node: NodeAccess) {
    this.#agent = agent;
    this.#clock = clock;
    this.#node = node;
  }

  /** Undefined if the port has no registry. A Service counts even while its pod is down. */
  async find(port: number): Promise<RegistryFetch | undefined> {
    for (const ip of ['127.0.0.1', this.#node.ip]) {
      const response = await this.#fetcher(ip, port, timeouts.lookup)(`http://localhost:${port}/v2/`).catch(() => {});
      await response?.body?.cancel();
      if (response?.headers.has('docker-distribution-api-version')) return this.#fetcher(ip, port);
    }
    const ip = serviceOnLocalhost(await this.#listServices(), port)?.spec?.clusterIP;
    if (!ip) return undefined;
    const fetch = this.#fetcher(ip, port);
    return async (...request) => {
      // kube-proxy routes to a new pod a moment after it is ready, which `kubectl rollout status` does not wait for.
      for (let retries = refusalRetries; ; retries--)
        try {
          return await fetch(...request);
        } catch (error) {
          if (retries === 0 || !messageOf(error).endsWith('connection refused')) throw error;
          await sleep(this.#clock, refusalRetryMs);
        }
    };
  }

  async #listServices(): Promise<Service[]> {
    const { signal, cancel } = timeoutSignal(this.#clock, timeouts.lookup);
    try {
      const response = await this.#node.fetchApi(`/api/v1/services?labelSelector=${localhostLabel}`, signal);
      this.#services = (await response.json()).items ?? this.#services;
    } catch {
      // Fall back to the last list.
    } finally {
      cancel();
    }
    return this.#services;
  }

  #fetcher(ip: string, port: number, timeout?: number): RegistryFetch {
    return async (url, headers, { method = 'GET', body = new Uint8Array(), signal } = {}) => {
      const { host, hostname, port: urlPort, pathname, search } = new URL(url);
      if (localhostPortOf(`${hostname}:${urlPort || 80}`) !== port)
        throw new Error(`the registry at localhost:${port} may not refer to ${host}`);
      signal?.throwIfAborted();
      const isTransfer = pathname.includes('/blobs/') && method !== 'HEAD';
      const deadline = timeout ?? (isTransfer ? timeouts.transfer : timeouts.request);
      const stream = this.#agent.open(['tcp', 'host', ip, 'port', String(port), 'deadline', String(deadline)]);
      if (signal) {
        const unsubscribe = onAbort(signal, () => stream.close());
        stream.result.then(unsubscribe, unsubscribe);
      }
      await stream.started.catch((error) => Promise.reject(new Error(dialError(error, '127.0.0.1', port))));
      const request = { method, path: pathname + search, headers: new Headers({ ...headers, host }), body };
      return exchangeHttp(asDuplex(stream), request);
    };
  }
}
