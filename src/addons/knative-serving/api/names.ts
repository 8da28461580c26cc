// The namespaces, labels, annotations, headers and object names that the components of Knative Serving share.

import { crc32 } from '../../../base/lib/encoding/checksum.ts';

export const systemNamespace = 'knative-serving';
export const gatewayNamespace = 'kourier-system';
export const ingressClass = 'kourier.ingress.networking.knative.dev';
export const clusterDomain = 'svc.cluster.local';
/** The same default domain as in Knative's quickstart. */
export const defaultDomain = '127.0.0.1.sslip.io';

export const labelKeys = {
  service: 'serving.knative.dev/service',
  serviceUid: 'serving.knative.dev/serviceUID',
  configuration: 'serving.knative.dev/configuration',
  configurationUid: 'serving.knative.dev/configurationUID',
  configurationGeneration: 'serving.knative.dev/configurationGeneration',
  revision: 'serving.knative.dev/revision',
  revisionUid: 'serving.knative.dev/revisionUID',
  route: 'serving.knative.dev/route',
  routeNamespace: 'serving.knative.dev/routeNamespace',
  routingState: 'serving.knative.dev/routingState',
  domainMappingUid: 'serving.knative.dev/domainMappingUID',
  domainMappingNamespace: 'serving.knative.dev/domainMappingNamespace',
  visibility: 'networking.knative.dev/visibility',
} as const;

export const annotationKeys = {
  creator: 'serving.knative.dev/creator',
  lastModifier: 'serving.knative.dev/lastModifier',
  routes: 'serving.knative.dev/routes',
  routingStateModified: 'serving.knative.dev/routingStateModified',
  progressDeadline: 'serving.knative.dev/progress-deadline',
  rolloutDuration: 'serving.knative.dev/rollout-duration',
  noGc: 'serving.knative.dev/no-gc',
  ingressClass: 'networking.knative.dev/ingress.class',
  httpProtocol: 'networking.knative.dev/http-protocol',
} as const;

/** Set by the gateway, so that the activator knows which Revision a request is for. */
export const revisionHeader = 'Knative-Serving-Revision';
export const namespaceHeader = 'Knative-Serving-Namespace';

const maxNameLength = 63;

/** `parent + suffix`. If that exceeds 63 characters, a hash replaces the end of the parent's name. */
export function childName(parent: string, suffix: string): string {
  if (parent.length + suffix.length <= maxNameLength) return parent + suffix;
  const hash = crc32(new TextEncoder().encode(parent)).toString(16).padStart(8, '0');
  return parent.slice(0, maxNameLength - hash.length - suffix.length) + hash + suffix;
}

export const deploymentName = (revision: string) => childName(revision, '-deployment');

export const serviceHost = (name: string, namespace = 'default') => `${name}.${namespace}.${clusterDomain}`;

export const webhookPort = 8443;

/** The proxy that all requests enter through. Its internal port also serves cluster-local hosts. */
export const gateway = {
  name: '3scale-kourier-gateway',
  publicHost: serviceHost('kourier', gatewayNamespace),
  internalHost: serviceHost('kourier-internal', gatewayNamespace),
  ports: { http: 8080, internal: 8081, https: 8443 },
};
