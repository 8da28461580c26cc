// What the add-on installs: the CRDs, the controller, its GatewayClass, and warnings about unsupported features.

import type { Manifest } from '../addon.ts';
import { configPort } from '../routing/proxy-container.ts';
import { componentManifests, manifest, namespaceManifest, readVerbs, rule, writeVerbs } from '../shared/manifests.ts';
import { type Unsupported, unsupportedManifests } from '../shared/unsupported.ts';
import { webhookManifest, webhookServicePort } from '../shared/webhook.ts';
import { backendTlsPolicies, gatewayClasses, gateways, group, httpRoutes, unsupportedKinds } from './api.ts';
import { crdManifests } from './crds/index.ts';
import {
  className,
  componentName,
  controllerImage,
  controllerName,
  systemNamespace,
  version,
  webhookPort,
} from './names.ts';

const unsupported: Unsupported[] = [
  ...Object.values(unsupportedKinds).map((of) => ({
    of,
    missing:
      of === backendTlsPolicies
        ? 'the proxy cannot use TLS to backends, so requests to its targets get status 500'
        : 'only GatewayClass, Gateway, HTTPRoute and ReferenceGrant are implemented',
  })),
  {
    of: gateways,
    field: 'spec.listeners[].protocol',
    values: ['TLS', 'TCP', 'UDP'],
    missing: 'only HTTP and HTTPS listeners are served',
  },
  { of: gateways, field: 'spec.allowedListeners', missing: 'ListenerSets are not implemented' },
  { of: gateways, field: 'spec.tls.backend', missing: 'the proxy connects to backends without TLS' },
  // These exist only in upstream's experimental CRDs.
  { of: httpRoutes, field: 'spec.rules[].retry', missing: 'requests are not retried' },
  { of: httpRoutes, field: 'spec.rules[].sessionPersistence', missing: 'each request is balanced independently' },
];

const rules = [
  rule(group, ['gatewayclasses', 'gateways', 'httproutes', 'referencegrants', 'backendtlspolicies'], readVerbs),
  rule(group, ['gatewayclasses', 'gatewayclasses/status', 'gateways/status', 'httproutes/status'], ['update']),
  rule('', ['namespaces', 'secrets'], readVerbs),
  rule('discovery.k8s.io', ['endpointslices'], readVerbs),
  rule('', ['services', 'serviceaccounts'], writeVerbs),
  rule('apps', ['deployments'], writeVerbs),
  rule('', ['events'], ['create', 'patch']),
  rule('authentication.k8s.io', ['tokenreviews'], ['create']),
];

export const manifests = (): Manifest[] => [
  ...crdManifests(),
  ...unsupportedManifests('gateway-api', unsupported),
  namespaceManifest(systemNamespace),
  ...componentManifests({
    namespace: systemNamespace,
    name: componentName,
    image: `${controllerImage}:v${version}`,
    rules,
    service: { ports: [{ name: 'config', port: configPort }, webhookServicePort(webhookPort)] },
  }),
  webhookManifest('Validating', {
    name: 'warnings.gateway.drydock.dev',
    service: { namespace: systemNamespace, name: componentName, path: '/gateways' },
    rules: [{ apiGroups: [group], apiVersions: ['*'], operations: ['CREATE', 'UPDATE'], resources: ['gateways'] }],
    failurePolicy: 'Ignore',
    timeoutSeconds: 5,
  }),
  manifest(gatewayClasses, {
    metadata: { name: className },
    spec: { controllerName, description: "Drydock's own implementation of Gateway API" },
  }),
];
