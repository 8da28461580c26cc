// The Deployment, Service and permissions of istiod.

import type { Manifest } from '../../addon.ts';
import { group as gatewayGroup } from '../../gateway-api/api.ts';
import { componentManifests, controllerRules, readVerbs, rule, writeVerbs } from '../../shared/manifests.ts';
import { webhookServicePort } from '../../shared/webhook.ts';
import { istiodPorts, istioLabels, istioNamespace } from '../api/index.ts';
import { pilotImage } from '../images.ts';
import { kinds } from '../kinds.ts';

const rules = [
  ...controllerRules,
  ...Object.keys(kinds).map((group) => rule(group, ['*'], readVerbs)),
  rule('', ['namespaces', 'pods', 'services'], readVerbs),
  rule('', ['secrets'], [...readVerbs, 'create', 'update']),
  rule('', ['configmaps'], writeVerbs),
  rule('apiextensions.k8s.io', ['customresourcedefinitions'], readVerbs),
  rule(gatewayGroup, ['gatewayclasses', 'gateways', 'httproutes', 'referencegrants', 'backendtlspolicies'], readVerbs),
  rule(gatewayGroup, ['gatewayclasses'], ['create']),
  rule(gatewayGroup, ['gatewayclasses/status', 'gateways/status', 'httproutes/status'], ['update']),
  rule('', ['services', 'serviceaccounts'], writeVerbs),
  rule('apps', ['deployments'], writeVerbs),
  rule('discovery.k8s.io', ['endpointslices'], readVerbs),
  rule('authentication.k8s.io', ['tokenreviews'], ['create']),
];

export const istiodManifests = (): Manifest[] =>
  componentManifests({
    namespace: istioNamespace,
    name: 'istiod',
    image: pilotImage,
    labels: { app: 'istiod', istio: 'pilot', [istioLabels.inject]: 'false' },
    rules,
    container: {
      name: 'discovery',
      args: ['discovery'],
      ports: Object.entries(istiodPorts).map(([name, containerPort]) => ({ name, containerPort })),
      resources: { requests: { cpu: '10m', memory: '100Mi' } },
    },
    service: {
      ports: [
        { name: 'https-dns', port: istiodPorts.discovery },
        webhookServicePort(istiodPorts.webhooks),
        { name: 'http-monitoring', port: istiodPorts.monitoring },
      ],
    },
  });
