// The references of Gateway API's kinds.

import type { Field } from '../../rules/field.ts';
import {
  byObject,
  clusterScoped,
  type KindRules,
  type NameReference,
  namesAt,
  partsAt,
  type Rules,
  selectorsAt,
  servicePortsAt,
} from '../../rules/reference.ts';

const group = 'gateway.networking.k8s.io';

function backend(ref: Field, options?: Partial<NameReference>): NameReference {
  const reference = byObject(ref, 'Service', options);
  return reference.kind === 'Service' ? { ...reference, parts: servicePortsAt(ref, 'port') } : reference;
}

/** In a service mesh, the parent can be a Service. */
const parent = (ref: Field): NameReference =>
  byObject(ref, `Gateway.${group}`, {
    edge: 'routes to',
    reversed: true,
    parts: [
      ...partsAt(ref, 'sectionName', 'section', (target) => target.all('spec.listeners|ports.name')),
      ...partsAt(ref, 'port', 'port', (target) => target.all('spec.listeners|ports.port')),
    ],
  });

const route: KindRules = {
  references: (root) => [
    ...root.all('spec.parentRefs').map(parent),
    ...root.all('spec.rules.backendRefs').map((ref) => backend(ref, { edge: 'routes to' })),
    ...root.all('spec.rules.filters.requestMirror.backendRef').map((ref) => backend(ref)),
    ...['spec.parentRefs', 'spec.rules.backendRefs'].flatMap((path) =>
      namesAt(root, `${path}.namespace`, 'Namespace', clusterScoped),
    ),
  ],
};

const listeners: KindRules = {
  references: (root) => [
    ...namesAt(root, 'spec.gatewayClassName', `GatewayClass.${group}`, clusterScoped),
    ...root.all('spec.parentRef').map((ref) => byObject(ref, `Gateway.${group}`)),
    ...root.all('spec.listeners.tls.certificateRefs').map((ref) => byObject(ref, 'Secret', { edge: 'uses' })),
    ...selectorsAt(root, 'spec.listeners.allowedRoutes.namespaces.selector', 'Namespace', clusterScoped),
  ],
};

export const gatewayApiRules: Rules = {
  ...Object.fromEntries(['HTTP', 'GRPC', 'TLS', 'TCP', 'UDP'].map((protocol) => [`${protocol}Route.${group}`, route])),
  [`Gateway.${group}`]: listeners,
  [`ListenerSet.${group}`]: listeners,
  [`ReferenceGrant.${group}`]: {
    references: (root) => [
      ...namesAt(root, 'spec.from.namespace', 'Namespace', clusterScoped),
      ...root.all('spec.to').map((ref) => byObject(ref, 'Service')),
    ],
  },
  [`BackendTLSPolicy.${group}`]: {
    references: (root) => [
      ...root.all('spec.targetRefs').map((ref) => byObject(ref, 'Service')),
      ...root.all('spec.validation.caCertificateRefs').map((ref) => byObject(ref, 'ConfigMap')),
    ],
  },
};
