// The kinds of networking.istio.io other than VirtualService.

import type { IstioObject, PolicyTarget } from './common.ts';

export type DestinationRule = IstioObject<{
  host: string;
  trafficPolicy?: TrafficPolicy;
  subsets?: { name: string; labels?: Record<string, string>; trafficPolicy?: TrafficPolicy }[];
  exportTo?: string[];
  workloadSelector?: PolicyTarget['selector'];
}>;

export interface TrafficPolicy extends TrafficSettings {
  portLevelSettings?: (TrafficSettings & { port?: { number?: number } })[];
}

export interface TrafficSettings {
  loadBalancer?: {
    simple?: 'UNSPECIFIED' | 'LEAST_CONN' | 'RANDOM' | 'PASSTHROUGH' | 'ROUND_ROBIN' | 'LEAST_REQUEST';
    consistentHash?: {
      httpHeaderName?: string;
      httpCookie?: { name: string; path?: string; ttl?: string };
      useSourceIp?: boolean;
      httpQueryParameterName?: string;
    };
  };
  connectionPool?: {
    tcp?: { maxConnections?: number; connectTimeout?: string; idleTimeout?: string; maxConnectionDuration?: string };
    http?: {
      http1MaxPendingRequests?: number;
      http2MaxRequests?: number;
      maxRequestsPerConnection?: number;
      maxRetries?: number;
      idleTimeout?: string;
    };
  };
  outlierDetection?: {
    consecutiveErrors?: number;
    consecutive5xxErrors?: number;
    consecutiveGatewayErrors?: number;
    splitExternalLocalOriginErrors?: boolean;
    consecutiveLocalOriginFailures?: number;
    interval?: string;
    baseEjectionTime?: string;
    maxEjectionPercent?: number;
    minHealthPercent?: number;
  };
  tls?: ClientTlsSettings;
}

export interface ClientTlsSettings {
  mode?: 'DISABLE' | 'SIMPLE' | 'MUTUAL' | 'ISTIO_MUTUAL';
  clientCertificate?: string;
  privateKey?: string;
  caCertificates?: string;
  credentialName?: string;
  subjectAltNames?: string[];
  sni?: string;
  insecureSkipVerify?: boolean;
  caCrl?: string;
}

interface Port {
  number: number;
  name?: string;
  protocol?: string;
  targetPort?: number;
}

interface WorkloadSelector {
  labels?: Record<string, string>;
}

export type IstioGateway = IstioObject<{
  selector?: Record<string, string>;
  servers?: {
    name?: string;
    port: Port;
    bind?: string;
    /** "host" or "namespace/host". */
    hosts: string[];
    tls?: {
      httpsRedirect?: boolean;
      mode?: 'PASSTHROUGH' | 'SIMPLE' | 'MUTUAL' | 'AUTO_PASSTHROUGH' | 'ISTIO_MUTUAL' | 'OPTIONAL_MUTUAL';
      credentialName?: string;
      credentialNames?: string[];
      caCertCredentialName?: string;
      tlsCertificates?: { serverCertificate?: string; privateKey?: string }[];
      caCrl?: string;
      minProtocolVersion?: string;
      cipherSuites?: string[];
      verifyCertificateHash?: string[];
      verifyCertificateSpki?: string[];
      serverCertificate?: string;
      privateKey?: string;
      caCertificates?: string;
      subjectAltNames?: string[];
    };
  }[];
}>;

export interface WorkloadEntrySpec {
  address?: string;
  /** The workload's port numbers, by the name of the ServiceEntry's port. */
  ports?: Record<string, number>;
  labels?: Record<string, string>;
  serviceAccount?: string;
}

export type ServiceEntry = IstioObject<{
  hosts: string[];
  addresses?: string[];
  ports?: Port[];
  location?: 'MESH_EXTERNAL' | 'MESH_INTERNAL';
  resolution?: 'NONE' | 'STATIC' | 'DNS' | 'DNS_ROUND_ROBIN' | 'DYNAMIC_DNS';
  endpoints?: WorkloadEntrySpec[];
  workloadSelector?: WorkloadSelector;
  exportTo?: string[];
  subjectAltNames?: string[];
}>;

export interface OutboundTrafficPolicy {
  mode?: 'REGISTRY_ONLY' | 'ALLOW_ANY';
}

export type Sidecar = IstioObject<{
  workloadSelector?: WorkloadSelector;
  ingress?: { port?: Partial<Port>; tls?: object }[];
  /** Hosts are "namespace/host", where the namespace can be "*", "." (the workload's) or "~" (none). */
  egress?: { port?: Partial<Port>; hosts: string[] }[];
  outboundTrafficPolicy?: OutboundTrafficPolicy;
}>;

export type EnvoyFilter = IstioObject<{
  workloadSelector?: WorkloadSelector;
  targetRefs?: PolicyTarget['targetRefs'];
  priority?: number;
  configPatches?: EnvoyConfigPatch[];
}>;

export interface EnvoyConfigPatch {
  applyTo?: string;
  match?: {
    context?: 'ANY' | 'SIDECAR_INBOUND' | 'SIDECAR_OUTBOUND' | 'GATEWAY';
    listener?: { portNumber?: number; filterChain?: { destinationPort?: number } };
    routeConfiguration?: {
      name?: string;
      portNumber?: number;
      vhost?: { name?: string; domainName?: string; route?: { name?: string; action?: string } };
    };
  };
  patch?: { operation?: string; value?: Record<string, unknown> };
}
