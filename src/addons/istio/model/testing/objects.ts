// Builders of Istio's traffic rules, for tests. Keys are "name" or "namespace/name".

import type {
  DestinationRule,
  EnvoyFilter,
  RouteDestination,
  ServiceEntry,
  Sidecar,
  VirtualService,
} from '../../api/index.ts';

export const builder =
  <Spec = object>(kind: string, apiVersion = 'networking.istio.io/v1') =>
  (key: string, spec: Spec, metadata: object = {}) => ({
    apiVersion,
    kind,
    metadata: { name: key.split('/').at(-1)!, namespace: key.split('/').at(-2) ?? 'default', ...metadata },
    spec,
  });

export const virtualService = builder<VirtualService['spec']>('VirtualService');
export const destinationRule = builder<DestinationRule['spec']>('DestinationRule');
export const serviceEntry = builder<ServiceEntry['spec']>('ServiceEntry');
export const sidecar = builder<Sidecar['spec']>('Sidecar');
export const envoyFilter = builder<EnvoyFilter['spec']>('EnvoyFilter', 'networking.istio.io/v1alpha3');
export const service = builder('Service', 'v1');
export const pod = builder('Pod', 'v1');

export const to = (host: string, subset?: string, weight?: number): RouteDestination => ({
  destination: { host, subset },
  weight,
});

export const subsets = ['v1', 'v2'].map((version) => ({ name: version, labels: { version } }));
