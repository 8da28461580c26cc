// Our own definitions of the standard channel's CRDs. The storage versions are upstream's, so that its CRDs can be
// applied over them.

import type { Resource } from '../../../kubernetes/client/index.ts';
import type { Manifest } from '../../addon.ts';
import { type Column, crdManifest, type Schema } from '../../shared/crd.ts';
import { gatewayClasses, gateways, group, httpRoutes, referenceGrants, unsupportedKinds } from '../api.ts';
import { version } from '../names.ts';
import { gatewayClassSchema, gatewaySchema, listenerSetSchema } from './gateways.ts';
import { backendTlsPolicySchema, referenceGrantSchema } from './policies.ts';
import { grpcRouteSchema, httpRouteSchema, tcpRouteSchema, tlsRouteSchema, udpRouteSchema } from './routes.ts';

const annotations = {
  // Required in groups that end in k8s.io.
  'api-approved.kubernetes.io': "unapproved, Drydock's own definition",
  [`${group}/bundle-version`]: `v${version}`,
  [`${group}/channel`]: 'standard',
};

/** The priority of a column that kubectl shows only with `-o wide`. */
const wideOnly = 1;
const age: Column = ['Age', '.metadata.creationTimestamp', 'date'];
const hostnames: Column = ['Hostnames', '.spec.hostnames'];
const condition = (type: string): Column => [type, `.status.conditions[?(@.type=="${type}")].status`];

const withBeta: Resource[] = [gatewayClasses, gateways, httpRoutes, referenceGrants];

const crd = (of: Resource, schema: Schema, columns = [age], shortNames?: string[]) =>
  crdManifest(of, {
    schema,
    columns,
    shortNames,
    annotations,
    categories: ['gateway-api'],
    versions: withBeta.includes(of) ? ['v1', 'v1beta1'] : ['v1'],
  });

export const crdManifests = (): Manifest[] => [
  crd(
    gatewayClasses,
    gatewayClassSchema,
    [
      ['Controller', '.spec.controllerName'],
      condition('Accepted'),
      age,
      ['Description', '.spec.description', 'string', wideOnly],
    ],
    ['gc'],
  ),
  crd(
    gateways,
    gatewaySchema,
    [['Class', '.spec.gatewayClassName'], ['Address', '.status.addresses[*].value'], condition('Programmed'), age],
    ['gtw'],
  ),
  crd(httpRoutes, httpRouteSchema, [hostnames, age]),
  crd(referenceGrants, referenceGrantSchema, [age], ['refgrant']),
  crd(unsupportedKinds.grpcRoutes, grpcRouteSchema, [hostnames, age]),
  crd(unsupportedKinds.tlsRoutes, tlsRouteSchema),
  crd(unsupportedKinds.tcpRoutes, tcpRouteSchema),
  crd(unsupportedKinds.udpRoutes, udpRouteSchema),
  crd(
    unsupportedKinds.listenerSets,
    listenerSetSchema,
    [condition('Accepted'), condition('Programmed'), age],
    ['lset'],
  ),
  crd(unsupportedKinds.backendTlsPolicies, backendTlsPolicySchema, [age], ['btlspolicy']),
];
