// Connects hey to URLs in the cluster, by curl's routes.

import { channelStreamType } from '../../../base/lib/http/channel-stream.ts';
import type { KubectlIo } from '../../../tools/kubectl/io.ts';
import { type Connect, connectSecurely, connectTo } from '../curl/connection.ts';
import { CurlError } from '../curl/errors.ts';
import { portOf } from '../curl/overrides.ts';
import type { RoutingContext } from '../curl/route.ts';
import { routeTo } from '../curl/routing.ts';

/** A route may name a pod, which can be replaced during a run. */
const routeLifetimeMs = 5000;
const maxOrigins = 100;
const curlTimeoutCode = 28;

export class Targets {
  readonly #io: RoutingContext;
  readonly #url: URL;
  readonly #host: string | undefined;
  readonly #routes = new Map<string, { expires: number; connect: Promise<Connect> }>();

  /** `host` overrides the Host header of `url`. */
  constructor(io: RoutingContext, url: URL, host: string | undefined) {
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
    this.#routes.set(origin, { expires: now + routeLifetimeMs, connect });
    return connect;
  }

  async #route(url: URL): Promise<Connect> {
    const io = this.#io;
    const hostOverride = url.origin === this.#url.origin ? this.#host : undefined;
    const host = hostOverride || url.host;
    const route = await routeTo(url, host, io);
    if ('problem' in route) throw new Error(route.problem.text);
    if ('outside' in route || route.direct)
      throw new Error(`cannot send load to ${url.host}: this terminal's hey reaches only workloads in the cluster`);
    const fetch: KubectlIo['fetch'] = async (...request) => {
      const response = await io.fetch(...request);
      if (!response.ok || response.headers.get('content-type') === channelStreamType) return response;
      await response.body?.cancel();
      throw new Error('this API server cannot proxy TCP connections: run hey outside the page');
    };
    const dialError = (error: unknown) => {
      const cause =
        error instanceof CurlError && error.code === curlTimeoutCode ? 'i/o timeout' : 'connect: connection refused';
      return Promise.reject(new Error(`dial tcp ${url.hostname}:${portOf(url)}: ${cause}`));
    };
    const connect: Connect = (signal) =>
      'connect' in route
        ? route.connect(signal).catch(dialError)
        : connectTo(fetch, route.tlsPath ?? route.path, signal);
    const usesTls = 'connect' in route ? url.protocol === 'https:' : Boolean(route.tlsPath);
    if (!usesTls) return connect;
    const serverName = host.replace(/:\d+$/, '');
    // hey never verifies certificates.
    return async (signal) =>
      connectSecurely(fetch, await connect(signal), { now: io.clock.now(), serverName, verify: 'none', signal });
  }
}
