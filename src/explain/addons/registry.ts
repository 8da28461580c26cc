// What add-ons contribute to explanations. Their diagnoses are loaded on demand.

import { proxyPorts } from '../../addons/istio/api/names.ts';
import { proxyTypeOf } from '../../addons/istio/api/workloads.ts';
import { loadModule } from '../../base/env/load-module.ts';
import { addonSpecOf } from '../../kubernetes/api/addon-state.ts';
import type { Pod, Probe, Service } from '../../kubernetes/api/generated/types.ts';
import type { Cause } from '../causes/cause.ts';
import type { ClusterReader, KubeObject } from '../cluster-reader.ts';
import type { PacketLoss } from '../diagnose/network/packet-loss.ts';
import type { EvidenceSource } from '../evidence/evidence.ts';
import type { ProxiedRequest, RequestFilter } from '../evidence/proxied-request.ts';
import type { Explanation } from '../explanation.ts';
import type { Observation } from '../observation.ts';
import { causesOf, type Rule, type Rules, type Subjects } from '../rules/rule.ts';

type AddonSubject = 'diagnosedObject' | 'runningPods';

type Explain = (
  reader: ClusterReader,
  object: KubeObject,
) => Explanation | undefined | Promise<Explanation | undefined>;

export interface AddonDiagnoses {
  /**
   * By qualified kind: "Service.serving.knative.dev". An entry for a built-in kind, such as "Service", takes
   * precedence over the general diagnosis, and returns undefined for objects that do not concern the add-on.
   */
  byKind: Readonly<Record<string, Explain>>;
  /** They run after the built-in rules of their subject. Not called for the banner. */
  rules?: Partial<Pick<Rules, AddonSubject>>;
  /** The failures that the add-on's proxies and controllers recorded. Not called for the banner. */
  evidence?: EvidenceSource;
  /** The requests that the add-on's proxies recorded, oldest first. */
  requests?(reader: ClusterReader, filter: RequestFilter): Promise<ProxiedRequest[]>;
  /** Objects that may be stuck, for the banner. Called every few seconds. */
  candidates?(reader: ClusterReader): Promise<readonly KubeObject[]>;
  /** For a network add-on: what drops packets between the pods of two nodes. */
  packetLoss?(reader: ClusterReader, from: string, to: string): Promise<PacketLoss | undefined>;
  /** The connection checks for pods that have the add-on's `proxy`. */
  mesh?: {
    checkServiceConnection(reader: ClusterReader, caller: Pod, service: Service): Promise<Explanation | undefined>;
    checkPodConnection(reader: ClusterReader, caller: Pod, pod: Pod, ports: number[]): Promise<Explanation | undefined>;
    /** A probe as it was before injection pointed it at the sidecar; undefined if it was not rewritten. */
    originalProbe(pod: Pod, probe: Probe): Probe | undefined;
    /** Why a container's probe gets this HTTP status, if the container is the proxy. */
    proxyProbeFailure(pod: Pod, container: string, status: string, evidence: readonly Observation[]): Cause | undefined;
  };
}

interface ExplainAddon {
  name: string;
  /** The qualified kinds that it diagnoses even while it is not enabled, as on a real cluster. */
  diagnoses?: RegExp;
  load(): Promise<{ diagnoses: AddonDiagnoses }>;
  /** The mesh proxy that it runs in pods. A router is a gateway. */
  proxy?: { typeOf(pod: Pod): 'sidecar' | 'router' | undefined; ports: readonly number[] };
  /** Whether a pod dials endpoints directly, so that each scale-down leaves a stale IP address in its record. */
  watchesEndpoints?(pod: Pod): boolean;
  /** Whether a pod applies changes to its mounted files without a restart. */
  reloadsFiles?(pod: Pod): boolean;
  /** For the timeline: the kinds to capitalize, and the display names of qualified kinds and of controllers. */
  kinds?: readonly string[];
  displayNames?: Readonly<Record<string, string>>;
}

const prometheusImage = /\/prometheus(?:[:@]|$)/;

export const explainAddons: readonly ExplainAddon[] = [
  { name: 'ingress-nginx', diagnoses: /^Ingress$/, load: () => import('./ingress-nginx/index.ts') },
  {
    name: 'knative-serving',
    diagnoses: /^\w+\.serving\.knative\.dev$/,
    load: () => import('./knative-serving/index.ts'),
    watchesEndpoints: ({ metadata }) => ['knative-serving', 'kourier-system'].includes(metadata.namespace ?? ''),
    kinds: ['Revision', 'DomainMapping'],
    displayNames: {
      'Service.serving.knative.dev': 'Knative Service',
      'Ingress.networking.internal.knative.dev': 'Knative Ingress',
      'kpa-autoscaler': 'Knative autoscaler',
      'hpa-autoscaler': 'Knative HPA controller',
      serverlessservice: 'ServerlessService controller',
    },
  },
  {
    // No `diagnoses`: the analyzers know this mesh's limits, which do not hold for Istio on a real cluster.
    name: 'istio',
    load: () => import('./istio/index.ts'),
    proxy: { typeOf: proxyTypeOf, ports: Object.values(proxyPorts) },
    watchesEndpoints: (pod) => proxyTypeOf(pod) !== undefined,
    displayNames: { discovery: 'istiod discovery server' },
  },
  {
    name: 'gateway-api',
    diagnoses: /^\w+\.gateway\.networking\.k8s\.io$/,
    load: () => import('./gateway-api/index.ts'),
    watchesEndpoints: ({ metadata }) => 'gateway.networking.k8s.io/gateway-name' in (metadata.labels ?? {}),
    kinds: ['Gateway', 'GatewayClass', 'HTTPRoute'],
  },
  { name: 'flannel', load: () => import('./flannel/index.ts') },
  {
    name: 'prometheus',
    load: () => import('./prometheus/index.ts'),
    watchesEndpoints: ({ spec }) => spec.containers.some(({ image = '' }) => prometheusImage.test(image)),
    reloadsFiles: ({ spec }) => spec.containers.some(({ image }) => image?.includes('/prometheus/config-reloader')),
  },
  { name: 'registry', load: () => import('./image-registry/index.ts') },
];

export const addonDisplayNames = new Map(
  explainAddons.flatMap(({ displayNames = {} }) => Object.entries(displayNames)),
);

/** The diagnoses of the enabled add-ons, and of the add-on that the qualified kind belongs to. */
export async function addonDiagnoses(reader: ClusterReader, kind = ''): Promise<AddonDiagnoses[]> {
  const state = await reader.addonState();
  const needed = explainAddons.filter(
    ({ name, diagnoses }) => addonSpecOf(state, name)?.state === 'enabled' || diagnoses?.test(kind),
  );
  return Promise.all(needed.map(async ({ load }) => (await loadModule(load)).diagnoses));
}

/** Runs the built-in rules for a subject, and those of the enabled add-ons. */
export async function causesWithAddons<Kind extends AddonSubject>(
  reader: ClusterReader,
  kind: Kind,
  subject: Subjects[Kind],
): Promise<Cause[]> {
  const added = (await addonDiagnoses(reader)).flatMap(({ rules }) => (rules?.[kind] ?? []) as Rule<Subjects[Kind]>[]);
  return causesOf(reader, kind, subject, added);
}
