// The kinds of Knative Serving, with upstream's field names.

import type { ObjectMeta, PodSpec } from '../../../kubernetes/api/generated/types.ts';
import type { KubernetesObject } from '../../../kubernetes/client/index.ts';

export interface Condition {
  type: string;
  status: 'True' | 'False' | 'Unknown';
  reason?: string;
  message?: string;
  /** "Info" on conditions that Ready does not depend on. */
  severity?: string;
  lastTransitionTime?: string;
}

interface Status {
  observedGeneration?: number;
  conditions?: Condition[];
}

export interface KnativeObject<Spec = unknown, Fields = unknown> extends KubernetesObject {
  spec: Spec;
  status?: Status & Fields;
}

interface Reference {
  apiVersion: string;
  kind: string;
  name: string;
  namespace?: string;
}

export interface RevisionSpec extends PodSpec {
  /** 0 is unlimited. */
  containerConcurrency?: number;
  timeoutSeconds?: number;
  responseStartTimeoutSeconds?: number;
  idleTimeoutSeconds?: number;
}

export type Revision = KnativeObject<
  RevisionSpec,
  { actualReplicas?: number; desiredReplicas?: number; containerStatuses?: { name: string; imageDigest?: string }[] }
>;

interface RevisionTemplate {
  metadata?: Partial<ObjectMeta>;
  spec: RevisionSpec;
}

interface LatestRevisions {
  latestCreatedRevisionName?: string;
  latestReadyRevisionName?: string;
}

export type Configuration = KnativeObject<{ template: RevisionTemplate }, LatestRevisions>;

export interface TrafficTarget {
  tag?: string;
  revisionName?: string;
  configurationName?: string;
  latestRevision?: boolean;
  percent?: number;
  /** Only in a status, for tagged targets. */
  url?: string;
}

interface Addressable {
  url?: string;
  address?: { url: string };
}

interface Traffic {
  traffic?: TrafficTarget[];
}

export type Route = KnativeObject<Traffic, Addressable & Traffic>;

export type KnativeService = KnativeObject<Configuration['spec'] & Traffic, LatestRevisions & Addressable & Traffic>;

export type DomainMapping = KnativeObject<{ ref: Reference; tls?: { secretName: string } }, Addressable>;

export type PodAutoscaler = KnativeObject<
  {
    containerConcurrency?: number;
    scaleTargetRef: Reference;
    /** Whether a Route refers to the Revision. Absent while unknown. */
    reachability?: 'Reachable' | 'Unreachable';
    protocolType: string;
  },
  { serviceName?: string; metricsServiceName?: string; desiredScale?: number; actualScale?: number }
>;

/** The windows are in nanoseconds. */
export type Metric = KnativeObject<{ stableWindow: number; panicWindow: number; scrapeTarget: string }>;

export type ServerlessService = KnativeObject<
  { mode: 'Serve' | 'Proxy'; objectRef: Reference; protocolType: string; numActivators?: number },
  { serviceName?: string; privateServiceName?: string }
>;

export interface IngressSplit {
  serviceNamespace: string;
  serviceName: string;
  servicePort: number | string;
  percent?: number;
  appendHeaders?: Record<string, string>;
}

export interface IngressPath {
  path?: string;
  rewriteHost?: string;
  headers?: Record<string, { exact: string }>;
  appendHeaders?: Record<string, string>;
  splits: IngressSplit[];
}

export interface IngressRule {
  hosts: string[];
  visibility: 'ExternalIP' | 'ClusterLocal';
  http: { paths: IngressPath[] };
}

interface LoadBalancer {
  ingress: { domainInternal: string }[];
}

export type KnativeIngress = KnativeObject<
  {
    rules: IngressRule[];
    tls?: { hosts: string[]; secretName: string; secretNamespace: string }[];
    httpOption?: 'Enabled' | 'Redirected';
  },
  { publicLoadBalancer?: LoadBalancer; privateLoadBalancer?: LoadBalancer }
>;

export type ClusterDomainClaim = KnativeObject<{ namespace: string }>;
