// Builders for the objects that most add-ons install: a ServiceAccount with its permissions, a Deployment, a Service.

import type { Container, ObjectMeta, PodSpec, PolicyRule, ServiceSpec } from '../../kubernetes/api/generated/types.ts';
import {
  apiVersionOf,
  clusterRoleBindings,
  clusterRoles,
  type Draft,
  deployments,
  type KubernetesObject,
  namespaces,
  type Resource,
  serviceAccounts,
  services,
} from '../../kubernetes/client/resources.ts';
import type { Manifest } from '../addon.ts';

/** As in upstream's manifests. An upgrade replaces `emulatedNodeSelector` with it, and keeps the user's other labels. */
export const hostedNodeSelector = { 'kubernetes.io/os': 'linux' };

/** Selects Linux and hollow nodes, and no Docker node. Earlier releases gave it to the pods of every add-on. */
export const emulatedNodeSelector = { 'kubernetes.io/arch': '386' };

/** `runControllers` opens this port once the program is ready. */
export const healthPort = 8081;

export const manifest = <T extends KubernetesObject>(of: Resource<T>, object: Draft<T>) =>
  ({ apiVersion: apiVersionOf(of), kind: of.kind, ...object }) as T & Manifest;

export const namespaceManifest = (name: string): Manifest => manifest(namespaces, { metadata: { name }, spec: {} });

export const readVerbs = ['get', 'list', 'watch'];
export const writeVerbs = [...readVerbs, 'create', 'update', 'patch', 'delete'];

export const rule = (group: string, resources: string[], verbs: string[]): PolicyRule => ({
  apiGroups: [group],
  resources,
  verbs,
});

/** What `runControllers` needs for Events and leader election. */
export const controllerRules = [
  rule('', ['events'], ['create', 'update', 'patch']),
  rule('coordination.k8s.io', ['leases'], ['get', 'create', 'update']),
];

/** A ServiceAccount that is bound to a ClusterRole with these rules. */
export const serviceAccountManifests = (
  namespace: string,
  name: string,
  rules: PolicyRule[],
  role = `${namespace}-${name}`,
): Manifest[] => [
  manifest(serviceAccounts, { metadata: { name, namespace } }),
  manifest(clusterRoles, { metadata: { name: role }, rules }),
  manifest(clusterRoleBindings, {
    metadata: { name: role },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: role },
    subjects: [{ kind: 'ServiceAccount', name, namespace }],
  }),
];

/** A Deployment of hosted containers, which uses the ServiceAccount of the same name. */
export const deploymentManifest = (metadata: ObjectMeta, pod: PodSpec): Manifest =>
  manifest(deployments, {
    metadata,
    spec: {
      selector: { matchLabels: metadata.labels },
      template: {
        metadata: { labels: metadata.labels } as ObjectMeta,
        spec: { serviceAccountName: metadata.name, nodeSelector: hostedNodeSelector, ...pod },
      },
    },
  });

interface Component {
  namespace: string;
  name: string;
  image: string;
  rules: PolicyRule[];
  /** Default: `app: NAME`. */
  labels?: Record<string, string>;
  container?: Partial<Container>;
  pod?: Partial<PodSpec>;
  /** Adds a Service, by default with the component's name. */
  service?: ServiceSpec & { name?: string };
}

/** The Deployment of one hosted program, with its own ServiceAccount and permissions. */
export function componentManifests(component: Component): Manifest[] {
  const { namespace, name, image, rules, labels = { app: name } } = component;
  const tcpSocket = { port: healthPort };
  const container: Container = {
    name,
    image,
    // Probes cost CPU on emulated nodes, so they are frequent only during startup.
    startupProbe: { tcpSocket, periodSeconds: 1, timeoutSeconds: 5, failureThreshold: 300 },
    ...component.container,
  };
  const { name: serviceName = name, ...service } = component.service ?? {};
  return [
    ...serviceAccountManifests(namespace, name, rules),
    deploymentManifest({ name, namespace, labels }, { containers: [container], ...component.pod }),
    ...(component.service
      ? [
          manifest(services, {
            metadata: { name: serviceName, namespace, labels },
            spec: { selector: labels, ...service },
          }),
        ]
      : []),
  ];
}

/** The image of the CoreDNS add-on, which kubeadm's list of images also includes. */
export const coreDnsImage = 'registry.k8s.io/coredns/coredns:v1.12.1';
