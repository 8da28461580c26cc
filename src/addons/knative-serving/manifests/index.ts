// Everything that the add-on installs, under the names that Knative's documentation uses.

import { clusterRoles, configMaps, serviceAccounts, services } from '../../../kubernetes/client/index.ts';
import type { Manifest } from '../../addon.ts';
import { configPort, proxyContainer } from '../../routing/proxy-container.ts';
import {
  componentManifests,
  controllerRules,
  deploymentManifest,
  manifest,
  namespaceManifest,
  readVerbs,
  rule,
  writeVerbs,
} from '../../shared/manifests.ts';
import { webhookManifest, webhookServicePort } from '../../shared/webhook.ts';
import {
  defaultDomain,
  gateway,
  gatewayNamespace,
  systemNamespace as namespace,
  serviceHost,
  webhookPort,
} from '../api/names.ts';
import { knativeIngresses, knativeServices, podAutoscalers } from '../api/resources.ts';
import { activatorRules, autoscalerRules } from '../autoscaler/rbac.ts';
import { supportedKeys } from '../config/keys.ts';
import { imageOf } from '../images.ts';
import { autoscalerPort, servingPort } from '../queue/protocol.ts';
import { crds } from './crds.ts';

const [serving, autoscaling, networking] = [knativeServices.group, podAutoscalers.group, knativeIngresses.group];

/** Far below upstream's requests, because the programs run outside the guest. */
const resources = { requests: { cpu: '10m', memory: '4Mi' } };

type Component = Omit<Parameters<typeof componentManifests>[0], 'namespace'>;
const component = (options: Component) =>
  componentManifests({ namespace, ...options, container: { resources, ...options.container } });

function configuration(): Manifest[] {
  const configMap = (name: string, example: string[], data = {}) =>
    manifest(configMaps, {
      metadata: { name, namespace },
      data: {
        ...data,
        _example: [
          '# This block has no effect. To change a setting, add its key directly under data.',
          ...example,
          '',
        ].join('\n'),
      },
    });
  return [
    ...Object.entries(supportedKeys).map(([name, keys]) =>
      configMap(
        name,
        Object.entries(keys).map(([key, value]) => `${key}: "${value}"`),
      ),
    ),
    configMap('config-domain', ['example.com: ""', 'example.org: |', '  selector:', '    team: web'], {
      [defaultDomain]: '',
    }),
  ];
}

function webhook(): Manifest[] {
  const service = (path: string) => ({ namespace, name: 'webhook', path });
  const rules = (group: string, ...names: string[]) => [
    { apiGroups: [group], apiVersions: ['*'], operations: ['CREATE', 'UPDATE'], resources: names },
  ];
  const servingRules = rules(serving, 'services', 'configurations', 'revisions', 'routes', 'domainmappings');
  return [
    ...component({
      name: 'webhook',
      image: imageOf('webhook'),
      rules: [rule('', ['configmaps'], readVerbs)],
      service: { ports: [webhookServicePort(webhookPort)] },
    }),
    webhookManifest('Mutating', { name: `webhook.${serving}`, service: service('/defaulting'), rules: servingRules }),
    webhookManifest('Validating', {
      name: `validation.webhook.${serving}`,
      service: service('/resource-validation'),
      rules: servingRules,
    }),
    webhookManifest('Validating', {
      name: `config.webhook.${serving}`,
      service: service('/config-validation'),
      rules: rules('', 'configmaps'),
      namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': namespace } },
      // The ConfigMaps are installed before the webhook runs. Components ignore an invalid one.
      failurePolicy: 'Ignore',
    }),
  ];
}

function kourier(): Manifest[] {
  const controller = 'net-kourier-controller';
  const { name, ports } = gateway;
  const labels: Record<string, string> = { app: name };
  const container = proxyContainer({
    name: 'kourier-gateway',
    image: imageOf('gateway'),
    configServer: serviceHost(controller, namespace),
    configName: name,
  });
  container.ports?.push(...Object.entries(ports).map(([name, containerPort]) => ({ name, containerPort })));
  return [
    ...component({
      name: controller,
      image: imageOf('kourier'),
      rules: [
        ...controllerRules,
        rule('', ['services', 'secrets'], readVerbs),
        rule('discovery.k8s.io', ['endpointslices'], readVerbs),
        rule('authentication.k8s.io', ['tokenreviews'], ['create']),
        rule(networking, ['ingresses'], readVerbs),
        rule(networking, ['ingresses/status'], ['update']),
      ],
      service: { ports: [{ name: 'http-config', port: configPort }] },
    }),
    namespaceManifest(gatewayNamespace),
    manifest(serviceAccounts, { metadata: { name, namespace: gatewayNamespace } }),
    deploymentManifest({ name, namespace: gatewayNamespace, labels }, { containers: [{ ...container, resources }] }),
    manifest(services, {
      metadata: { name: 'kourier', namespace: gatewayNamespace },
      spec: {
        type: 'LoadBalancer',
        selector: labels,
        ports: [
          { name: 'http2', port: 80, targetPort: ports.http },
          { name: 'https', port: 443, targetPort: ports.https },
        ],
      },
    }),
    manifest(services, {
      metadata: { name: 'kourier-internal', namespace: gatewayNamespace },
      spec: { selector: labels, ports: [{ name: 'http2', port: 80, targetPort: ports.internal }] },
    }),
  ];
}

/** Extends a built-in ClusterRole to Knative's kinds. */
const aggregatedRole = (role: string, verbs: string[]) =>
  manifest(clusterRoles, {
    metadata: {
      name: `knative-serving-namespaced-${role}`,
      labels: { [`rbac.authorization.k8s.io/aggregate-to-${role}`]: 'true' },
    },
    rules: [rule(serving, ['*'], verbs), rule(autoscaling, ['*'], readVerbs), rule(networking, ['*'], readVerbs)],
  });

export const manifests = (): Manifest[] => [
  namespaceManifest(namespace),
  ...crds(),
  ...configuration(),
  aggregatedRole('view', readVerbs),
  aggregatedRole('edit', writeVerbs),
  ...component({
    name: 'controller',
    image: imageOf('controller'),
    rules: [
      ...controllerRules,
      rule('', ['configmaps', 'events', 'pods'], readVerbs),
      rule('', ['services'], writeVerbs),
      rule('apps', ['deployments'], writeVerbs),
      rule(serving, ['*'], writeVerbs),
      rule(autoscaling, ['podautoscalers'], writeVerbs),
      rule(networking, ['ingresses', 'clusterdomainclaims'], writeVerbs),
    ],
  }),
  ...webhook(),
  ...component({
    name: 'autoscaler',
    image: imageOf('autoscaler'),
    rules: [...controllerRules, ...autoscalerRules],
    service: { ports: [{ name: 'http', port: autoscalerPort }] },
  }),
  ...component({
    name: 'activator',
    image: imageOf('activator'),
    rules: activatorRules,
    pod: { terminationGracePeriodSeconds: 600 },
    service: { name: 'activator-service', ports: [{ name: 'http', port: 80, targetPort: servingPort }] },
  }),
  ...kourier(),
];
