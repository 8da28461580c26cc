// The interfaces between istio-proxy and its security and telemetry extensions.

import type { Env } from '../../../base/env/env.ts';
import type { HttpResponse } from '../../../base/lib/http/message.ts';
import type { ServerRequest } from '../../../base/lib/http/server.ts';
import type { ConnectionInfo, Duplex } from '../../../base/lib/socket.ts';
import type { TlsConnection } from '../../../base/lib/tls/index.ts';
import type { ContainerHost } from '../../../kubernetes/cri/hosted-container.ts';
import type { Exchange } from '../../routing/exchange.ts';
import type { RouteSource } from '../../routing/model.ts';
import type { RequestRecord } from '../../routing/request-record.ts';
import type { Direction } from './config.ts';

export interface ProxyContext {
  env: Env;
  host: ContainerHost;
  type: 'sidecar' | 'router';
  /**
   * POSTs JSON to istiod over pooled TLS, with the pod's token. Resolves with undefined for status 204, and rejects
   * for any status other than 200 and 204.
   */
  callIstiod<T>(path: string, body: unknown): Promise<T | undefined>;
  /** Increments a counter of the admin port's /stats. */
  count(name: string): void;
}

/** An accepted connection. */
export interface Downstream extends ConnectionInfo {
  direction: Direction;
  serverName?: string;
  /** Set if this proxy terminated TLS. */
  tls?: TlsConnection;
  /** The URI in the client's certificate, with "spiffe://". Set only after `acceptMtls`. */
  peerIdentity?: string;
}

/** A ProxyFilter that also gets the connection. It runs in all directions. */
export type MeshFilter = (
  exchange: Exchange,
  next: () => Promise<HttpResponse>,
  downstream: Downstream,
) => Promise<HttpResponse>;

interface MtlsOptions {
  alpn: string[];
  signal?: AbortSignal;
  /** Only `connectMtls` uses `serverName` and `subjectAltNames`. */
  serverName?: string;
  subjectAltNames?: string[];
}

export interface ProxySecurity<Config> {
  /** Resolves with the first workload certificate. The proxy is not ready until then. */
  ready: Promise<void>;
  /** Called before any traffic, and on each change. */
  configure(config: Config): void;
  /** The proxy detects mutual TLS, enforces the mode and records the decision. */
  inboundMode(port: number): { mode: 'STRICT' | 'PERMISSIVE' | 'DISABLE'; source?: RouteSource };
  /** Both reject unless the peer has a valid certificate of the mesh, whose first URI is its identity. */
  acceptMtls(connection: Duplex, options: MtlsOptions): Promise<TlsConnection>;
  connectMtls(connection: Duplex, options: MtlsOptions): Promise<TlsConnection>;
  /** For connections that are proxied as TCP, including HTTP/2. Adds its decisions to `record`. */
  authorizeConnection(downstream: Downstream, record: RequestRecord, http2: boolean): boolean;
  /** X-Forwarded-Client-Cert, JWT and RBAC. If they set `exchange.claims`, the route is selected again. */
  filters: MeshFilter[];
  /** The JSON of the admin port's /certs. */
  certificates(): unknown;
}

export interface ProxyTelemetry<Config> {
  configure(config: Config): void;
  /** Runs before all other filters, so it sees every response. */
  filter: MeshFilter;
  /** Called when a request or a TCP connection has ended or was refused. Writes the access log. */
  onRecord(record: RequestRecord): void;
  /** Called when a TCP connection is established. Its byte counts grow until `onRecord`. */
  onConnection?(record: RequestRecord): void;
  /** Istio's standard metrics, in Prometheus format. */
  metrics(): string;
  /** The admin port's /records. */
  serveRecords(request: ServerRequest): Promise<HttpResponse>;
  /** Called before the proxy exits. */
  flush(): Promise<void>;
}
