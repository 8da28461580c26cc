// Forwards API requests to the cluster in a tab, over the page's WebSocket. The page's API server authorizes them.
//
// Invariant: the tab that was attached last serves the requests.

import type { WebSocket } from 'ws';
import type { Clock } from '../../../base/env/clock.ts';
import type { Handler } from '../../../base/env/network.ts';
import { ResponseLostError } from '../../../base/lib/http/fetch-errors.ts';
import { HttpClientLink, textResponse, toFetchArguments } from '../../../base/lib/http/http-link.ts';
import { type Socket, SocketLink } from '../../../base/lib/http/socket-link.ts';
import { certificateHeader } from '../../../kubernetes/api/endpoints/client-certificate.ts';
import { failure } from '../gateway/cluster-stream.ts';
import { type Gateway, openHttpsGateway } from '../gateway/https-gateway.ts';
import { servingNames } from '../gateway/serving-names.ts';
import { sameSecret } from './browser-auth.ts';
import type { Keys } from './keys.ts';

export const loopback = '127.0.0.1';
/** A WebSocket close code. */
const replaced = 4409;
/** Marks requests that are not from the user's clients. Must match src/cluster/browser/bridge-requests.ts. */
const fromPod = 'x-drydock-from-pod';

const discoveryPath = /^\/(version|api(\/[^/]+)?|apis(\/[^/]+){0,2}|openapi\/.*)\/?$/;
/** client-go's default, like "kubectl/v1.34.1 (linux/amd64) kubernetes/93248f9", and Helm's replacement for it. */
const clientGoAgent = /\) kubernetes\/|^Helm\//;

export class TabProxy {
  readonly #keys: Keys;
  readonly #whyUnavailable: () => string;
  #tab: { socket: WebSocket; link: HttpClientLink } | undefined;

  /** `whyUnavailable` makes the message for clients while there is no tab. */
  constructor(keys: Keys, whyUnavailable: () => string) {
    this.#keys = keys;
    this.#whyUnavailable = whyUnavailable;
  }

  get isAttached(): boolean {
    return this.#tab !== undefined;
  }

  attach(socket: WebSocket): void {
    const tab = { socket, link: new HttpClientLink(new SocketLink(socket as unknown as Socket)) };
    this.#tab?.socket.close(replaced, 'another tab runs this cluster now');
    this.#tab = tab;
    socket.on('close', () => {
      if (this.#tab === tab) this.#tab = undefined;
    });
  }

  /** Forwards a request of kubectl or another client. */
  readonly forClients: Handler = async (request) => {
    const tab = this.#tab;
    if (!tab) return unavailable(request, this.#whyUnavailable());
    const { url, init } = await toFetchArguments(request);
    const headers = new Headers(init.headers);
    const given = headers.get('authorization') ?? '';
    // The page treats a missing header as its own user, and an empty one as anonymous.
    if (sameSecret(given, `Bearer ${this.#keys.token}`)) headers.delete('authorization');
    else headers.set('authorization', given);
    try {
      return await tab.link.fetch(url, { ...init, headers });
    } catch (error) {
      if (request.signal.aborted || error instanceof ResponseLostError) throw error;
      return unavailable(request, this.#whyUnavailable());
    }
  };

  /** Forwards a pod's request, marked so that the page does not list the pod among the user's external clients. */
  readonly forPods: Handler = async (request) => {
    const { url, init } = await toFetchArguments(request);
    const headers = new Headers(init.headers);
    headers.set('authorization', headers.get('authorization') ?? '');
    // An agent on another machine could claim any certificate.
    headers.delete(certificateHeader);
    return this.#fetchUnlisted(url, { ...init, headers });
  };

  /** A request of the local server itself, as the cluster's administrator. */
  fetch(path: string, init: RequestInit = {}): Promise<Response> {
    return this.#fetchUnlisted(`http://kube-apiserver:6443${path}`, init);
  }

  async #fetchUnlisted(url: string, init: RequestInit): Promise<Response> {
    if (!this.#tab) return failure(503, 'ServiceUnavailable', 'the page is closed');
    const headers = new Headers(init.headers);
    headers.set(fromPod, 'true');
    return this.#tab.link.fetch(url, { ...init, headers });
  }
}

/** During discovery, client-go shows only a plain text body, and none at all with the status 503. Other clients expect a Status. */
function unavailable(request: Request, message: string): Response {
  const isDiscovery = discoveryPath.test(new URL(request.url).pathname);
  const isClientGo = clientGoAgent.test(request.headers.get('user-agent') ?? '');
  return isDiscovery && isClientGo ? textResponse(502, message) : failure(503, 'ServiceUnavailable', message);
}

/** Serves kubectl over HTTPS on loopback. Prefers the last run's port, and falls back to any free one. */
export async function openKubectlGateway(keys: Keys, clock: Clock, handler: Handler): Promise<Gateway> {
  const { names, addresses } = servingNames(loopback);
  const { certificate, key } = await keys.authority.issueServer(names, addresses);
  const open = (port: number) => openHttpsGateway({ host: loopback, port, certificate, key, clock, handler });
  const gateway = await open(keys.port).catch(() => open(0));
  try {
    keys.port = gateway.port;
  } catch (error) {
    await gateway.close();
    throw error;
  }
  return gateway;
}
