// Serves the API requests that the local server forwards to the page, and lists the clients that sent them.

import { messageOf } from '../../base/lib/errors.ts';
import { ResponseLostError } from '../../base/lib/http/fetch-errors.ts';
import { HttpServerLink, toFetchArguments } from '../../base/lib/http/http-link.ts';
import { SocketLink } from '../../base/lib/http/socket-link.ts';
import { certificateHeader } from '../../kubernetes/api/endpoints/client-certificate.ts';
import type { Cluster } from '../cluster.ts';
import type { Visitors } from '../visitors.ts';

/** On requests of pods on Docker hosts, and of the local server itself. */
const fromPod = 'x-drydock-from-pod';

export class BridgeRequests {
  readonly #cluster: Pick<Cluster, 'fetch'>;
  readonly #frontKey: string | undefined;
  readonly #visitors: Visitors;

  /** `frontKey` makes the API server accept a forwarded client certificate. */
  constructor(cluster: Pick<Cluster, 'fetch'>, frontKey: string | undefined, visitors: Visitors) {
    this.#cluster = cluster;
    this.#frontKey = frontKey;
    this.#visitors = visitors;
  }

  /** Replaces the socket's `onmessage` and `onclose`. */
  serve(socket: WebSocket): void {
    const link = new SocketLink(socket as unknown as ConstructorParameters<typeof SocketLink>[0]);
    new HttpServerLink(link, (request) => this.#handleRequest(request));
  }

  async #handleRequest(request: Request): Promise<Response> {
    const { url, init } = await toFetchArguments(request);
    const { pathname, search } = new URL(url);
    if (!request.headers.has(fromPod)) this.#visitors.note(request);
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
}
