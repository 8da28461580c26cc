// Names and addresses of a Revision's two Services. The private one always selects the pods; the public one has the
// Revision's name and points at either the pods or the activators.

import type { EndpointAddress, Endpoints } from '../../../kubernetes/api/generated/types.ts';
import {
  endpoints,
  type InformerFactory,
  type KubernetesObject,
  namespacedKey,
} from '../../../kubernetes/client/index.ts';
import { childName, labelKeys, systemNamespace } from '../api/names.ts';

/** On both Services and their Endpoints. The value is the name of the ServerlessService, and so of the Revision. */
export const sksLabel = 'networking.internal.knative.dev/serverlessservice';

export const privateServiceName = (revision: string) => childName(revision, '-private');

type Readiness = 'addresses' | 'notReadyAddresses';

export const addressesOf = (object: Endpoints | undefined, field: Readiness = 'addresses'): EndpointAddress[] =>
  (object?.subsets ?? []).flatMap((subset) => subset[field] ?? []).sort((a, b) => (a.ip < b.ip ? -1 : 1));

export const ipsOf = (object: Endpoints | undefined, field?: Readiness): string[] =>
  addressesOf(object, field).map(({ ip }) => ip);

export const revisionEndpoints = (informers: InformerFactory) => informers.of(endpoints, { labelSelector: sksLabel });

/** Watches the Endpoints of one of the add-on's own Services. */
export const systemEndpoints = (informers: InformerFactory, name: string) =>
  informers.of(endpoints, { namespace: systemNamespace, fieldSelector: `metadata.name=${name}` });

/** The key of the Revision that an object belongs to, which is also that of its PodAutoscaler and ServerlessService. */
export function revisionKeys({ metadata: { namespace, labels } }: KubernetesObject): string[] {
  const name = labels?.[sksLabel] ?? labels?.[labelKeys.revision];
  return name ? [namespacedKey(namespace, name)] : [];
}
