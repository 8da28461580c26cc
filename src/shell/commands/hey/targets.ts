// Connects hey to URLs in the cluster, by curl's routes. A connection is one stream through the API server's proxy, so
// further requests on it cost no API request.

import type { Duplex } from '../../../cri/runtime.ts';
import type { KubectlIo } from '../../../kubectl/io.ts';
import { channelStreamType } from '../../../lib/http/channel-stream.ts';
import { connectSecurely, connectTo } from '../curl/connection.ts';
import { routeTo } from '../curl/routing.ts';

type Connect = (signal: AbortSignal | undefined) => Promise<Duplex>;

/** A route may name a pod, which can be replaced during a run. */
const routeLifetime = 5000;
const maxOrigins = 100;

export class Targets {
  readonly #io: KubectlIo;
  readonly #url: URL;
  readonly #host: string | undefined;
  readonly #routes = new Map<string, { expires: number; connect: Promise<Connect> }>();

  /** `host` overrides the Host header of `url`. */
  constructor(io: KubectlIo, url: URL, host: string | undefined) {
    this.#io = io;
    this.#url = url;
    this.#host = host;
  }

  /** Rejects if the origin is not served in the cluster. */
  resolve(origin: string): Promise<Connect> {
    const now = this.#io.clock.now();
    const cached = this.#routes.get(origin);
    if (cached && now < cached.expires) return cached.connect;
    if (this.#routes.size >= maxOrigins) this.#routes.clear();
    const connect = this.#route(new URL(origin));
    this.#routes.set(origin, { expires: now + routeLifetime, connect });
    return connect;
  }

  async #route(url: URL): Promise<Connect> {
    const io = this.#io;
    const host = (url.origin === this.#url.origin && this.#host) || url.host;
    const route = await routeTo(url, host, io);
    if ('problem' in route) throw new Error(route.problem.replace(/^\(\d+\) /, ''));
    if ('outside' in route || route.direct)
      throw new Error(`cannot send load to ${url.host}: this terminal's hey reaches only workloads in the cluster`);
    const { path, tlsPath } = route;
    const fetch: KubectlIo['fetch'] = async (...request) => {
      const response = await io.fetch(...request);
      if (!response.ok || response.headers.get('content-type') === channelStreamType) return response;
      await response.body?.cancel();
      throw new Error('this API server cannot proxy TCP connections: run hey outside the page');
    };
    if (!tlsPath) return (signal) => connectTo(fetch, path, signal);
    const serverName = host.replace(/:\d+$/, '');
    // hey never verifies certificates.
    return (signal) => connectSecurely(fetch, tlsPath, { now: io.clock.now(), serverName, verify: 'none', signal });
  }
}
