// Opens and closes a proxy's ports. A changed listener keeps its socket and connections; a removed one drains.

import type { Env } from '../../base/env/env.ts';
import { messageOf } from '../../base/lib/errors.ts';
import { type HttpHandler, type HttpServer, serveHttp } from '../../base/lib/http/server.ts';
import type { ContainerHost } from '../../kubernetes/cri/hosted-container.ts';
import { corsFilter } from './cors.ts';
import type { ProxyEngine } from './engine.ts';
import type { Listener, ProxyConfig } from './model.ts';
import { misdirectedRequestFilter, serverNameOf, terminateTls } from './tls-termination.ts';

const drainTimeoutMs = 600_000;

interface ActiveListener {
  config: Listener;
  server?: HttpServer;
}

export class ListenerManager {
  readonly #env: Env;
  readonly #host: ContainerHost;
  readonly #engine: ProxyEngine;
  readonly #byPort = new Map<number, ActiveListener>();
  readonly #drains = new Set<Promise<void>>();
  #stopped = false;

  constructor(env: Env, host: ContainerHost, engine: ProxyEngine) {
    this.#env = env;
    this.#host = host;
    this.#engine = engine;
  }

  /** Calls must not overlap. If a port cannot be opened, it applies the rest and then rejects. */
  async apply({ listeners, clusters }: ProxyConfig): Promise<void> {
    // Routes and clusters change in the same turn, so no request sees one without the other.
    this.#engine.setClusters(clusters);
    for (const [port, active] of this.#byPort) {
      const config = listeners.find((listener) => listener.port === port);
      if (config) active.config = config;
      else this.#remove(active);
    }
    const errors: string[] = [];
    for (const config of listeners)
      if (!this.#stopped && !this.#byPort.has(config.port))
        await this.#open(config).catch((error) => errors.push(`port ${config.port}: ${messageOf(error)}`));
    if (errors.length > 0) throw new Error(errors.join('; '));
  }

  /** Closes all ports for good, and resolves when their requests are complete. */
  async drain(): Promise<void> {
    this.#stopped = true;
    for (const active of this.#byPort.values()) this.#remove(active);
    await Promise.all(this.#drains);
  }

  async #open(config: Listener): Promise<void> {
    const active: ActiveListener = { config };
    const handle: HttpHandler = (request) =>
      this.#engine.handle(active.config, request, {
        peer: { ...request.info, serverName: serverNameOf(request) },
        scheme: active.config.tls ? 'https' : 'http',
        filters: [misdirectedRequestFilter, corsFilter],
      });
    active.server = await serveHttp(this.#host, config.port, handle, {
      wrap: async (duplex, info, signal) => {
        if (!active.config.tls) return duplex;
        return terminateTls(duplex, active.config.tls, this.#env.clock.now(), signal).catch((error) => {
          this.#host.log(`TLS handshake error from ${info.source.ip}: ${JSON.stringify(messageOf(error))}`);
          throw error;
        });
      },
    });
    this.#byPort.set(config.port, active);
  }

  #remove({ config, server }: ActiveListener): void {
    this.#byPort.delete(config.port);
    if (!server) return;
    const cancel = this.#host.clock.after(drainTimeoutMs, () => server.close());
    const drained = server.drain().then(() => {
      cancel();
      this.#drains.delete(drained);
    });
    this.#drains.add(drained);
  }
}
