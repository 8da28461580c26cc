// The informers that the controllers share, as a Snapshot for the pure functions in model/.

import {
  endpointSlices,
  type InformerFactory,
  namespaces,
  type SharedInformer,
  secrets,
  services,
} from '../../../kubernetes/client/index.ts';
import { type BackendTLSPolicy, gatewayClasses, gateways, httpRoutes, referenceGrants } from '../api.ts';
import type { Snapshot } from '../model/snapshot.ts';

/** `policies` is absent if the installed CRDs are too old to have BackendTLSPolicy. */
export function watchSnapshot(
  informers: InformerFactory,
  controllerName: string,
  policies: SharedInformer<BackendTLSPolicy> | undefined,
): () => Snapshot {
  const classLister = informers.of(gatewayClasses).lister;
  const gatewayLister = informers.of(gateways).lister;
  const routeLister = informers.of(httpRoutes).lister;
  const grantLister = informers.of(referenceGrants).lister;
  const namespaceLister = informers.of(namespaces).lister;
  const serviceLister = informers.of(services).lister;
  const sliceLister = informers.of(endpointSlices).lister;
  const secretLister = informers.of(secrets).lister;
  return () => ({
    controllerName,
    gatewayClasses: classLister.list(),
    gateways: gatewayLister.list(),
    httpRoutes: routeLister.list(),
    referenceGrants: grantLister.list(),
    backendTlsPolicies: policies?.lister.list() ?? [],
    namespaces: namespaceLister.list(),
    services: serviceLister.list(),
    endpointSlices: sliceLister.list(),
    secrets: secretLister.list(),
  });
}
