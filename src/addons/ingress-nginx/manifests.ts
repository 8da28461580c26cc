// The objects of the ingress controller.

import type { Deployment, IngressClass, ObjectMeta, Service } from '../../kubernetes/api/generated/types.ts';
import { type Draft, deployments, ingressClasses, services } from '../../kubernetes/client/resources.ts';
import type { Manifest } from '../addon.ts';
import { hostedNodeSelector, manifest, namespaceManifest, rule, serviceAccountManifests } from '../shared/manifests.ts';

const namespace = 'ingress-nginx';
const name = 'ingress-nginx-controller';
/**
 * The labels and probe match upstream's manifests, which users apply over ours: a selector is immutable, and a probe
 * can have only one handler.
 */
const labels = {
  'app.kubernetes.io/name': 'ingress-nginx',
  'app.kubernetes.io/instance': 'ingress-nginx',
  'app.kubernetes.io/component': 'controller',
};

/**
 * Every new cluster has this object, and Helm refuses to install a chart over one that is not its release's. It
 * therefore names the release of upstream's installation guide.
 */
const ingressClass: Draft<IngressClass> = {
  metadata: {
    name: 'nginx',
    labels: { 'app.kubernetes.io/managed-by': 'Helm' },
    annotations: {
      'ingressclass.kubernetes.io/is-default-class': 'true',
      'meta.helm.sh/release-name': 'ingress-nginx',
      'meta.helm.sh/release-namespace': namespace,
    },
  },
  spec: { controller: 'k8s.io/ingress-nginx' },
};

const deployment: Draft<Deployment> = {
  metadata: { name, namespace, labels },
  spec: {
    selector: { matchLabels: labels },
    template: {
      metadata: { labels } as unknown as ObjectMeta,
      spec: {
        serviceAccountName: 'ingress-nginx',
        nodeSelector: hostedNodeSelector,
        containers: [
          {
            name: 'controller',
            image: 'registry.k8s.io/ingress-nginx/controller:v1.12.1',
            ports: [
              { name: 'http', containerPort: 80 },
              { name: 'https', containerPort: 443 },
              { name: 'metrics', containerPort: 10254 },
            ],
            readinessProbe: { httpGet: { path: '/healthz', port: 10254 } },
          },
        ],
      },
    },
  },
};

const service: Draft<Service> = {
  metadata: { name, namespace, labels },
  spec: {
    type: 'LoadBalancer',
    selector: labels,
    ports: [
      { name: 'http', port: 80, targetPort: 'http' },
      { name: 'https', port: 443, targetPort: 'https' },
    ],
  },
};

const rules = [
  rule('', ['services', 'secrets', 'configmaps'], ['list', 'watch']),
  rule('', ['events'], ['create', 'patch']),
  rule('discovery.k8s.io', ['endpointslices'], ['list', 'watch']),
  rule('networking.k8s.io', ['ingresses', 'ingressclasses'], ['list', 'watch']),
  rule('networking.k8s.io', ['ingresses/status'], ['update']),
];

export const manifests: Manifest[] = [
  manifest(ingressClasses, ingressClass),
  namespaceManifest(namespace),
  ...serviceAccountManifests(namespace, 'ingress-nginx', rules, 'ingress-nginx'),
  manifest(services, service),
  manifest(deployments, deployment),
];
