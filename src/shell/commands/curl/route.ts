// A route: how a request from the terminal or the preview reaches its server, or why it cannot.

import type { SocketAddress } from '../../../base/lib/socket.ts';
import type { ContainerPort } from '../../../tools/kubectl/io.ts';
import type { ShellIo } from '../../command.ts';
import type { Connect } from './connection.ts';
import type { CurlError } from './errors.ts';

export type RoutingContext = Pick<ShellIo, 'fetch' | 'config' | 'ports' | 'clock' | 'cluster' | 'node' | 'watchedList'>;

export interface SocketRoute {
  /** Rejects with curl's error. */
  connect: Connect;
  /** For https: a port that serves the same without TLS, which the preview uses. */
  connectPlain?: Connect | undefined;
  name: string;
  /** Whether the peer is an API server. */
  direct?: boolean;
}

/** The object that a route leads to. Without `via`, the one that should have given the host an address. */
export interface Peer {
  kind: string;
  namespace: string | undefined;
  name: string;
  port?: number;
  via?: 'port-forward' | 'nodePort' | 'loadBalancer' | 'clusterIP' | 'podIP' | 'ingress' | 'backend';
}

export type Route = ResolvedRoute & {
  peer?: Peer;
  /** Set instead of `peer` for a container of `docker run`. */
  container?: ContainerPort;
  /** Set if nothing serves this port of localhost. */
  unusedPort?: number;
  /** Set if the URL names a published port of localhost: the address that it forwards to. */
  forwardedTo?: SocketAddress;
};

type ResolvedRoute =
  | SocketRoute
  /**
   * An API server path. `direct`: the API server itself was addressed. `proxied`: the credentials that `kubectl proxy`
   * adds.
   */
  | {
      path: string;
      direct?: boolean;
      proxied?: Record<string, string>;
      name: string;
      /** For https: the proxy path of the port that speaks TLS. If `path` differs, it serves the same without TLS. */
      tlsPath?: string;
    }
  | { outside: true }
  /**
   * `isUnmatched`: no Ingress rule matches, to which the controller would respond with 404. `isClusterName`: only
   * cluster DNS could resolve the host.
   */
  | { problem: CurlError; isUnmatched?: true; isClusterName?: boolean };

/** `kubectl proxy` acts as the user who started it, unless the request has such a header itself. */
export function addProxyCredentials(headers: Headers, credentials: Record<string, string> = {}): void {
  for (const [name, value] of Object.entries(credentials)) if (!headers.has(name)) headers.set(name, value);
}
