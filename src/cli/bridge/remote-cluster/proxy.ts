// Proxies the page's requests from a WebSocket to the cluster of a kubeconfig.
//
// Invariants: credentials never leave this process; only invited pages on this machine are accepted; without --write,
// only read requests are forwarded.

import type { Clock } from '../../../base/env/clock.ts';
import { HttpServerLink } from '../../../base/lib/http/http-link.ts';
import { type Socket, SocketLink } from '../../../base/lib/http/socket-link.ts';
import { failure } from '../gateway/cluster-stream.ts';
import { BrowserAuth, unknownRemoteKey } from '../site/browser-auth.ts';
import type { PageEndpoint } from '../site/kubectl-bridge.ts';
import type { ClusterAccess } from './kubeconfig.ts';
import { isStreamRequest, openRequests } from './requests.ts';

export interface RemoteProxyOptions {
  access: ClusterAccess;
  /** Whether the page may change the cluster. */
  write: boolean;
  /** The page's URL. */
  site: string;
  clock: Clock;
  /** Prints a message for the user. */
  print: (text: string) => void;
}

/** Reviews are POSTed, but store nothing. */
const reviews = /^\/apis\/(authorization|authentication)\.k8s\.io\/v\w+\/(namespaces\/[a-z0-9-]+\/)?\w+reviews$/;

/** Whether a request is read-only. exec and attach need a stream, whatever their method and path. */
export function isReadOnly(request: Request): boolean {
  if (isStreamRequest(request)) return false;
  if (request.method === 'GET' || request.method === 'HEAD') return true;
  return request.method === 'POST' && reviews.test(new URL(request.url).pathname);
}

export function openRemoteProxy({ access, write, site, clock, print }: RemoteProxyOptions): PageEndpoint {
  const { context, cluster, user, namespace, server } = access;
  const admission = new BrowserAuth({ clock, refusal: unknownRemoteKey });
  const requests = openRequests(access, clock);
  const invitation = () => `${site}?window#bridge=${admission.invitation}`;

  const handle = async (request: Request): Promise<Response> => {
    if (write || isReadOnly(request)) return requests.handle(request);
    return failure(403, 'Forbidden', 'this view of the cluster is read-only: start drydock with --write to change it');
  };

  return {
    invitation,
    async route(request) {
      const url = new URL(request.url);
      // A URL typed without the query also opens the remote cluster.
      if (url.pathname === '/' && !url.searchParams.has('window')) {
        url.searchParams.set('window', '');
        return new Response(null, { status: 302, headers: { location: `/${url.search}` } });
      }
      const response = await admission.route(request);
      if (response?.ok) print(`To open it in another browser, use ${invitation()}`);
      return response;
    },
    upgrade(message, socket, head) {
      admission.upgrade(message, socket, head, (webSocket) => {
        webSocket.send(JSON.stringify({ context, cluster, user, namespace, server: server.href, write }));
        new HttpServerLink(new SocketLink(webSocket as unknown as Socket), handle);
      });
    },
    async close() {
      admission.close();
      requests.close();
    },
  };
}
