// The configuration that istiod sends to one istio-proxy. It extends the routing model with Envoy's listeners and
// filter chains.

import type { Backend, Listener, RouteSource, UpstreamCluster, VirtualHost } from '../../routing/model.ts';

export interface MeshProxyConfig<Security = unknown, Telemetry = unknown> {
  listeners: MeshListener[];
  routes: RouteConfiguration[];
  /** Those whose name starts with "inbound" or "Inbound" are dialled from 127.0.0.6. */
  clusters: UpstreamCluster[];
  security: Security;
  telemetry: Telemetry;
}

export type Direction = 'inbound' | 'outbound' | 'gateway';

/**
 * A gateway binds the port of each listener. A sidecar selects by a connection's original destination: listeners with
 * a port come before those without, and then the longest address prefix wins. If no filter chain matches, the next
 * listener is tried.
 */
export interface MeshListener {
  /** The listener's name, as in Istio: "10.96.0.10_53", "0.0.0.0_80", "virtualOutbound". */
  name: string;
  direction: Direction;
  /** An IP address or a CIDR. Absent: any. */
  address?: string;
  /** Absent: any. */
  port?: number;
  filterChains: FilterChain[];
}

export interface FilterChain {
  /** SNI patterns, as in VirtualHost, which match only TLS. The first chain without them takes everything else. */
  serverNames?: string[];
  /** Terminates TLS at a gateway. A sidecar's mutual TLS follows the security configuration instead. */
  tls?: ServerTls;
  /** "auto" waits for the client's first bytes to choose between `http` and `tcp`. */
  protocol: 'http' | 'tcp' | 'auto';
  http?: HttpProxy;
  /** Also carries HTTP/2, which the proxy does not parse. Without it, HTTP/2 uses the next listener that has one. */
  tcp?: TcpProxy;
}

/** Certificates and keys are PEM, or the absolute path of a file in the proxy's container. */
export interface ServerTls {
  source: RouteSource;
  mode: 'SIMPLE' | 'MUTUAL' | 'ISTIO_MUTUAL';
  /** Without these, as when the Secret is missing, connections are reset. ISTIO_MUTUAL does not use them. */
  certificate?: string;
  privateKey?: string;
  caCertificates?: string;
  /** The client's certificate must have one of these URIs or DNS names. */
  subjectAltNames?: string[];
  requireTls13?: boolean;
}

export interface HttpProxy extends Pick<Listener, 'externalPort' | 'rateLimit'> {
  /** The name of a RouteConfiguration. */
  routes: string;
}

export interface RouteConfiguration {
  name: string;
  virtualHosts: VirtualHost[];
}

export interface TcpProxy {
  source?: RouteSource;
  backends: Pick<Backend, 'cluster' | 'weight' | 'source'>[];
}
