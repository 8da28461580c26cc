// API server configuration. Names follow kube-apiserver's flags where possible.

import type { Duplex } from '../../base/lib/socket.ts';
import type { KeyPair } from '../../base/lib/tls/index.ts';
import type { EtcdClient } from '../etcd/client/types.ts';
import type { AdmissionConfiguration } from './admission/configuration.ts';
import type { RefusalListener } from './admission/refusal.ts';
import type { AuditPolicy } from './audit/policy.ts';
import type { CertificateVerifier, StaticToken, TokenAuthenticator } from './auth/authenticator.ts';
import type { RequestFaultPolicy } from './faults/request-faults.ts';
import type { RetentionLimits } from './storage/retention.ts';

/** A control plane component and its health endpoint. */
export interface ComponentServer {
  /** "scheduler", "controller-manager", "etcd-0" */
  name: string;
  /** "http://kube-scheduler-1:10259/healthz" */
  url: string;
  /** Default: the cluster network. */
  fetch?: (url: string, init: RequestInit) => Promise<Response>;
}

/** How to connect to a Service's pod. */
export interface ServiceTls {
  serverName: string;
  /** PEM certificates, in place of the system's trusted roots. */
  ca?: string | undefined;
  /** Accepts any certificate. */
  insecure?: boolean | undefined;
  /** The client certificate. */
  keyPair?: KeyPair | undefined;
}

export interface ApiServerConfig {
  /** This server's unique address ("kube-apiserver-1:6443"). It also serves "kube-apiserver:6443". */
  host: string;
  etcd: EtcdClient;
  /** --token-auth-file. */
  tokens: StaticToken[];
  /** Recognizes further tokens, which may be added while the server runs. */
  authenticate?: TokenAuthenticator | undefined;
  /** --service-cluster-ip-range. Default 10.96.0.0/16. */
  serviceCidr?: string;
  /** --service-node-port-range. Default 30000-32767. */
  nodePortRange?: [number, number];
  /** --advertise-address: the endpoint of the "kubernetes" Service. Default 172.18.0.1. */
  advertiseAddress?: string;
  /** --secure-port as pods see it. Default 6443. */
  advertisePort?: number;
  /** --service-account-issuer. */
  issuer?: string;
  /** The CA that clients trust, in PEM. Published in kubeconfigs and in each namespace's kube-root-ca.crt. */
  caBundle?: string;
  /** --etcd-compaction-interval in ms (upstream: 5 minutes). Default 0: only `history`, if set, limits retention. */
  compactionInterval?: number;
  /** How much etcd history is retained for the page's rewind feature. */
  history?: RetentionLimits;
  /** The shared secret of the proxy that terminates TLS and forwards client certificates. */
  frontKey?: string | undefined;
  /** Verifies a client certificate that is sent as a bearer token, or that the proxy forwards unverified. */
  verifyCertificate?: CertificateVerifier;
  /** --authorization-mode. AlwaysAllow also disables anonymous access. Default: RBAC with the node authorizer. */
  authorizationMode?: 'RBAC' | 'AlwaysAllow';
  /** The authorizers to consult unless the mode is AlwaysAllow. Default: Node, then RBAC. */
  authorizers?: readonly ('Node' | 'RBAC' | 'AlwaysDeny')[];
  /** --anonymous-auth. Default true. */
  anonymousAuth?: boolean;
  /** --enable-admission-plugins and --disable-admission-plugins. */
  admissionPlugins?: { enable: string[]; disable: string[] };
  /** The parsed --admission-control-config-file. */
  admission?: AdmissionConfiguration;
  /** Called when a policy denies a request, or a webhook that cannot be called fails it. */
  onRefusal?: RefusalListener;
  /** --audit-policy-file and the --audit-log flags. Sizes are in MiB, and ages in days. */
  audit?: { policy: AuditPolicy; format: string; path: string } & Record<'maxAge' | 'maxBackups' | 'maxSize', number>;
  /** Receives the audit log, some lines at a time. */
  writeAudit?: (lines: string) => void;
  /** Calls URL webhooks. `ca` (PEM) replaces the system's trusted roots. Default: the cluster network. */
  fetch?: (url: string, init: RequestInit, ca?: string) => Promise<Response>;
  /** TLS over a connection to the Service of a webhook or an APIService. Default: lib/tls, which has no roots. */
  secure?: (connection: Duplex, tls: ServiceTls) => Promise<Duplex>;
  /** --requestheader-client-ca-file, and the --proxy-client-cert-file that extension API servers get, with its key. */
  frontProxy?: () => Promise<{ ca: string; keyPair: KeyPair }>;
  /** Schedules the delivery of watch events. A delay lets them be batched. Default: immediately. */
  pace?: (work: () => void, watchers: number, narrow: boolean) => void;
  /** Returns the current policy for injected faults, if there is one. */
  faults?: (() => RequestFaultPolicy | undefined) | undefined;
  /** The components probed for ComponentStatuses. Default: none. */
  components?: ComponentServer[];
  /** Sent with watches, in `storageGenerationHeader`. */
  storageGeneration?: number | undefined;
  /**
   * For short simulations that start a server many times. It creates no default roles, flow control or APIServices,
   * starts managedFields only at an apply, and trusts that an API server wrote everything in etcd.
   */
  minimal?: boolean;
  /** Version in /version. Default v1.36.0. */
  version?: string;
}

export const defaults = {
  serviceCidr: '10.96.0.0/16',
  nodePortRange: [30000, 32767] as [number, number],
  advertiseAddress: '172.18.0.1',
  advertisePort: 6443,
  issuer: 'https://kubernetes.default.svc.cluster.local',
  version: 'v1.36.0',
};
