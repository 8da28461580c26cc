// The API resources of Istio that istiod acts on.

import type { KubernetesObject, Resource } from '../../../kubernetes/client/resources.ts';
import type { IstioObject } from './common.ts';
import type {
  DestinationRule,
  EnvoyFilter,
  IstioGateway,
  ServiceEntry,
  Sidecar,
  WorkloadEntrySpec,
} from './networking.ts';
import type { AuthorizationPolicy, PeerAuthentication, ProxyExtension, RequestAuthentication } from './security.ts';
import type { Telemetry } from './telemetry.ts';
import type { VirtualService } from './virtual-service.ts';

const inGroup =
  (group: string) =>
  <T extends KubernetesObject>(resource: string, kind: string, version = 'v1'): Resource<T> => ({
    group: `${group}.istio.io`,
    version,
    resource,
    kind,
    namespaced: true,
  });

const networking = inGroup('networking');
const security = inGroup('security');
const extensions = inGroup('extensions');

export const istioResources = {
  virtualServices: networking<VirtualService>('virtualservices', 'VirtualService'),
  destinationRules: networking<DestinationRule>('destinationrules', 'DestinationRule'),
  gateways: networking<IstioGateway>('gateways', 'Gateway'),
  serviceEntries: networking<ServiceEntry>('serviceentries', 'ServiceEntry'),
  workloadEntries: networking<IstioObject<WorkloadEntrySpec>>('workloadentries', 'WorkloadEntry'),
  sidecars: networking<Sidecar>('sidecars', 'Sidecar'),
  envoyFilters: networking<EnvoyFilter>('envoyfilters', 'EnvoyFilter', 'v1alpha3'),
  peerAuthentications: security<PeerAuthentication>('peerauthentications', 'PeerAuthentication'),
  requestAuthentications: security<RequestAuthentication>('requestauthentications', 'RequestAuthentication'),
  authorizationPolicies: security<AuthorizationPolicy>('authorizationpolicies', 'AuthorizationPolicy'),
  wasmPlugins: extensions<ProxyExtension>('wasmplugins', 'WasmPlugin', 'v1alpha1'),
  trafficExtensions: extensions<ProxyExtension>('trafficextensions', 'TrafficExtension', 'v1alpha1'),
  telemetries: inGroup('telemetry')<Telemetry>('telemetries', 'Telemetry'),
};

/** A list of objects for each entry of a table of resources. */
export type ObjectLists<Table extends Record<string, Resource> = typeof istioResources> = {
  [Name in keyof Table]: readonly NonNullable<Table[Name]['type']>[];
};
