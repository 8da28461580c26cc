// Serves the API requests that the local server forwards to the page, and lists the clients that sent them.

import { certificateHeader } from '../../api/endpoints/client-certificate.ts';
import type { Cancel, Clock } from '../../env/clock.ts';
import { messageOf } from '../../lib/errors.ts';
import { ResponseLostError } from '../../lib/http/fetch-errors.ts';
import { HttpServerLink, toFetchArguments } from '../../lib/http/http-link.ts';
import { SocketLink } from '../../lib/http/socket-link.ts';
import type { BridgeClient, Cluster } from '../cluster.ts';

/** How long a client counts as active after a request, in ms. */
const clientIdleTimeout = 600_000;
/** On requests of pods on Docker hosts, and of the local server itself. */
export const fromPod = 'x-drydock-from-pod';

/** "kubectl/v1.34.1 (linux/amd64) kubernetes/93248f9" is shown as "kubectl v1.34.1". */
const programOf = (agent: string | null) => (agent ?? '').split(' ', 1)[0]?.replace('/', ' ') || 'a program';

export class BridgeRequests {
  readonly #cluster: Pick<Cluster, 'fetch'>;
  readonly #clock: Clock;
  readonly #frontKey: string | undefined;
  readonly #onVisitors: () => void;
  readonly #visitors = new Map<string, BridgeClient>();
  #cancelIdleTimeout: Cancel = () => {};

  /**
   * `frontKey` makes the API server accept a forwarded client certificate. `onVisitors` is called when a new client
   * appears, and when all have become idle.
   */
  constructor(cluster: Pick<Cluster, 'fetch'>, clock: Clock, frontKey: string | undefined, onVisitors: () => void) {
    this.#cluster = cluster;
    this.#clock = clock;
    this.#frontKey = frontKey;
    this.#onVisitors = onVisitors;
  }

  get visitors(): readonly BridgeClient[] {
    return [...this.#visitors.values()];
  }

  /** Replaces the socket's `onmessage` and `onclose`. */
  serve(socket: WebSocket): void {
    const link = new SocketLink(socket as unknown as ConstructorParameters<typeof SocketLink>[0]);
    new HttpServerLink(link, (request) => this.#handleRequest(request));
  }

  forgetVisitors(): void {
    this.#visitors.clear();
  }

  end(): void {
    this.#cancelIdleTimeout();
  }

  async #handleRequest(request: Request): Promise<Response> {
    const { url, init } = await toFetchArguments(request);
    const { pathname, search } = new URL(url);
    if (!request.headers.has(fromPod)) this.#note(programOf(request.headers.get('user-agent')));
    // The local server saw the client prove possession of this certificate's key. The API server verifies the rest.
    const headers = new Headers(init.headers);
    const certificate = headers.get(certificateHeader);
    if (certificate) headers.set(certificateHeader, `${this.#frontKey} x509.${certificate}`);
    try {
      return await this.#cluster.fetch(pathname + search, { ...init, headers });
    } catch (error) {
      if (request.signal.aborted || error instanceof ResponseLostError) throw error;
      const message = `no API server of the cluster in the browser is responding: ${messageOf(error)}`;
      const status = { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Failure', message };
      return Response.json({ ...status, reason: 'ServiceUnavailable', code: 503 }, { status: 503 });
    }
  }

  #note(program: string): void {
    const before = this.#visitors.get(program);
    this.#visitors.set(program, { program, requests: (before?.requests ?? 0) + 1, last: this.#clock.now() });
    this.#cancelIdleTimeout();
    this.#cancelIdleTimeout = this.#clock.after(clientIdleTimeout, () => {
      this.#visitors.clear();
      this.#onVisitors();
    });
    if (!before) this.#onVisitors();
  }
}
