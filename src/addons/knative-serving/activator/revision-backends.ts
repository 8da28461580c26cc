// Tracks which pods of a Revision can take requests, and sends requests to them. While there is traffic, pods that are
// not Ready yet are probed directly, which is faster than waiting for the kubelet.
// Upstream: pkg/activator/net/revision_backends.go.

import { sleep, timeoutSignal } from '../../../base/env/clock.ts';
import type { Random } from '../../../base/env/random.ts';
import { readText } from '../../../base/lib/http/body.ts';
import { ConnectError, type HttpClient } from '../../../base/lib/http/client.ts';
import { HttpError, HttpHeaders, type HttpRequest, type HttpResponse } from '../../../base/lib/http/message.ts';
import type { Endpoints } from '../../../kubernetes/api/generated/types.ts';
import type { ContainerHost } from '../../../kubernetes/cri/hosted-container.ts';
import type { Revision } from '../api/types.ts';
import type { Exchange } from '../queue/forward.ts';
import { probeHeader, servingPort } from '../queue/protocol.ts';
import { ipsOf } from '../serverlessservice/endpoints.ts';
import { Throttler } from './throttler.ts';

const probeIntervalMs = 200;
const connectTimeout = 10_000;

interface Backend {
  ready: boolean;
  healthy: boolean;
  probing?: boolean;
}

export class RevisionBackends {
  readonly revision: Revision;
  readonly #host: ContainerHost;
  readonly #client: HttpClient;
  readonly #throttler: Throttler;
  readonly #waiting = new Set<Exchange>();
  #backends = new Map<string, Backend>();
  #activators: string[] = [];

  constructor(host: ContainerHost, random: Random, client: HttpClient, revision: Revision) {
    this.revision = revision;
    this.#host = host;
    this.#client = client;
    this.#throttler = new Throttler(random, revision.spec.containerConcurrency);
  }

  update(privateEndpoints: Endpoints | undefined, publicEndpoints: Endpoints | undefined): void {
    const previous = this.#backends;
    const entryFor = (ip: string, backend: Backend): [string, Backend] => {
      const known = previous.get(ip);
      return [ip, known?.ready === backend.ready ? known : backend];
    };
    const notReady = queueProxyKnowsReadiness(this.revision) ? ipsOf(privateEndpoints, 'notReadyAddresses') : [];
    this.#backends = new Map([
      ...notReady.map((ip) => entryFor(ip, { ready: false, healthy: false })),
      ...ipsOf(privateEndpoints).map((ip) => entryFor(ip, { ready: true, healthy: true })),
    ]);
    this.#activators = ipsOf(publicEndpoints);
    this.#publish();
    this.#startProbes();
  }

  /** Waits for a pod with free capacity. Only failed connections are retried, so no request is delivered twice. */
  async send(request: HttpRequest, exchange: Exchange): Promise<HttpResponse> {
    const { signal } = exchange;
    for (;;) {
      this.#waiting.add(exchange);
      const acquired = this.#throttler.acquire(signal).finally(() => this.#waiting.delete(exchange));
      this.#startProbes();
      const ip = await acquired;
      try {
        const response = await this.#client.request({ ip, port: servingPort }, { ...request, signal, connectTimeout });
        exchange.defer(() => this.#throttler.release(ip));
        return response;
      } catch (error) {
        const backend = this.#backends.get(ip);
        if (backend && error instanceof ConnectError) {
          backend.healthy = false;
          this.#publish();
        }
        this.#throttler.release(ip);
        if (!(error instanceof ConnectError)) throw error;
      }
    }
  }

  /** Fails the queued requests of a deleted Revision. */
  close(): void {
    const error = new HttpError(503, `revision "${this.revision.metadata.name}" was deleted`);
    for (const exchange of this.#waiting) exchange.abort(error);
  }

  #publish(): void {
    const healthy = [...this.#backends].flatMap(([ip, backend]) => (backend.healthy ? [ip] : []));
    const index = this.#activators.indexOf(this.#host.pod.ip);
    if (index < 0) this.#throttler.setPods(healthy);
    else this.#throttler.setPods(healthy, index, this.#activators.length);
  }

  #startProbes(): void {
    for (const [ip, backend] of this.#backends)
      if (!backend.healthy && !backend.probing) void this.#probeUntilHealthy(ip, backend);
  }

  async #probeUntilHealthy(ip: string, backend: Backend): Promise<void> {
    const { clock, signal } = this.#host;
    backend.probing = true;
    while (!backend.healthy && !signal.aborted && !this.#throttler.idle && this.#backends.get(ip) === backend) {
      backend.healthy = await this.#probe(ip);
      if (backend.healthy) this.#publish();
      else await sleep(clock, probeIntervalMs);
    }
    backend.probing = false;
  }

  async #probe(ip: string): Promise<boolean> {
    const { signal, cancel } = timeoutSignal(this.#host.clock, connectTimeout, this.#host.signal);
    try {
      const headers = new HttpHeaders({ [probeHeader]: 'queue' });
      const response = await this.#client.request({ ip, port: servingPort }, { target: '/healthz', headers, signal });
      return (await readText(response)) === 'queue';
    } catch {
      return false;
    } finally {
      cancel();
    }
  }
}

/** False if the pod's readiness depends on something that only the kubelet checks. */
function queueProxyKnowsReadiness({ spec: { containers } }: Revision): boolean {
  const { readinessProbe: probe, startupProbe } = containers[0] ?? {};
  return containers.length === 1 && !startupProbe && !probe?.exec && !probe?.grpc && !probe?.initialDelaySeconds;
}
