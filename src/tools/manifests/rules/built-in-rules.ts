// The references of the built-in kinds, apart from those of their pod specs.

import type { Field } from './field.ts';
import { containerPort, nodeSelectorTerms } from './pod-rules.ts';
import {
  byName,
  byObject,
  clusterScoped,
  type KindRules,
  labelMapsAt,
  namesAt,
  type Reference,
  type Rules,
  selectorsAt,
  servicePortsAt,
} from './reference.ts';

const maxImpliedClaims = 100;
const jobLabels = /^(batch\.kubernetes\.io\/|job-name$|controller-uid$)/;

const issuerAnnotation = /^cert-manager\.io\/(cluster-)?issuer$/;

const ownSelector = (root: Field) => selectorsAt(root, 'spec.selector', 'Pod', { own: true });

const workload: KindRules = {
  podTemplate: 'spec.template',
  addedLabels: /^(pod-template-|controller-revision-hash$)/,
  references: ownSelector,
};

const claimSpec = (spec: Field): Reference[] => [
  ...namesAt(spec, 'storageClassName', 'StorageClass', clusterScoped),
  ...namesAt(spec, 'volumeAttributesClassName', 'VolumeAttributesClass', clusterScoped),
  ...selectorsAt(spec, 'selector', 'PersistentVolume', clusterScoped),
  ...spec.all('dataSource|dataSourceRef').map((source) => byObject(source, 'PersistentVolumeClaim')),
];

const serviceAt = (root: Field, path: string): Reference[] =>
  root
    .all(path)
    .flatMap((service) => [
      byObject(service, 'Service', { parts: servicePortsAt(service, 'port') }),
      ...namesAt(service, 'namespace', 'Namespace', { ...clusterScoped, optional: true }),
    ]);

const binding: KindRules = {
  references: (root) => [
    ...root
      .all('roleRef')
      .map((role) =>
        role.get('kind').text === 'Role'
          ? byName(role.get('name'), 'Role')
          : byName(role.get('name'), 'ClusterRole', clusterScoped),
      ),
    ...root
      .all('subjects')
      .filter((subject) => subject.get('kind').text === 'ServiceAccount')
      .flatMap((subject) => [
        byObject(subject, 'ServiceAccount', { optional: subject.get('name').text === 'default' }),
        ...namesAt(subject, 'namespace', 'Namespace', clusterScoped),
      ]),
  ],
};

const webhooks: KindRules = {
  references: (root) => [
    ...serviceAt(root, 'webhooks.clientConfig.service'),
    ...selectorsAt(root, 'webhooks.namespaceSelector', 'Namespace', { ...clusterScoped, optional: true }),
  ],
};

const policyBinding = (kind: string): KindRules => ({
  references: (root) => [
    ...namesAt(root, 'spec.policyName', kind, clusterScoped),
    ...selectorsAt(root, 'spec.matchResources.namespaceSelector', 'Namespace', { ...clusterScoped, optional: true }),
  ],
});

const deviceClasses = (spec: string): KindRules => ({
  references: (root) =>
    namesAt(root, `${spec}.devices.requests.exactly|firstAvailable.deviceClassName`, 'DeviceClass', clusterScoped),
});

/** Third-party kinds whose controllers write a Secret, named by the first of these fields. */
const writesSecret = (...paths: string[]): KindRules => ({
  implies: (root) => paths.flatMap((path) => namesAt(root, path, 'Secret')).slice(0, 1),
});

function networkPolicy(root: Field): Reference[] {
  const namedPorts = root.all('spec.ingress.ports.port').filter(({ value }) => typeof value === 'string');
  return [
    ...selectorsAt(root, 'spec.podSelector', 'Pod', { edge: 'applies to', parts: namedPorts.map(containerPort) }),
    ...root.all('spec.ingress|egress.from|to').flatMap((peer) => {
      const namespaces = selectorsAt(peer, 'namespaceSelector', 'Namespace', clusterScoped);
      // Undefined means the policy's own namespace, and an empty selector means all namespaces.
      const namespaceSelector = namespaces[0] && (namespaces[0].selector ?? []);
      return [...namespaces, ...selectorsAt(peer, 'podSelector', 'Pod', { namespaceSelector })];
    }),
  ];
}

export const builtInRules: Rules = {
  Deployment: workload,
  ReplicaSet: workload,
  DaemonSet: workload,
  ReplicationController: {
    podTemplate: 'spec.template',
    references: (root) => labelMapsAt(root, 'spec.selector', 'Pod', { own: true }),
  },
  Job: { ...workload, addedLabels: jobLabels },
  CronJob: { podTemplate: 'spec.jobTemplate.spec.template', addedLabels: jobLabels },
  PodTemplate: { podTemplate: 'template' },
  StatefulSet: {
    podTemplate: 'spec.template',
    addedLabels: /^((statefulset|apps)\.kubernetes\.io\/|controller-revision-hash$)/,
    references: (root) => [
      ...ownSelector(root),
      ...namesAt(root, 'spec.serviceName', 'Service'),
      ...root.all('spec.volumeClaimTemplates.spec').flatMap(claimSpec),
    ],
    implies(root) {
      const length = Math.min(Number(root.get('spec.replicas').text) || 1, maxImpliedClaims);
      const start = Number(root.get('spec.ordinals.start').text);
      return root.all('spec.volumeClaimTemplates.metadata.name').flatMap((claim) =>
        Array.from({ length }, (_, index) =>
          byName(claim, 'PersistentVolumeClaim', {
            name: `${claim.text}-${root.get('metadata.name').text}-${start + index}`,
          }),
        ),
      );
    },
  },
  HorizontalPodAutoscaler: {
    references: (root) => [
      ...root.all('spec.scaleTargetRef').map((target) => byObject(target, 'Deployment', { edge: 'scales' })),
      ...root.all('spec.metrics.object.describedObject').map((target) => byObject(target, '', { optional: true })),
    ],
  },
  PodDisruptionBudget: { references: (root) => selectorsAt(root, 'spec.selector', 'Pod', { edge: 'applies to' }) },
  Service: {
    references: (root) =>
      root.get('spec.type').text === 'ExternalName'
        ? []
        : labelMapsAt(root, 'spec.selector', 'Pod', {
            edge: 'selects',
            parts: root.all('spec.ports.targetPort').map(containerPort),
          }),
  },
  EndpointSlice: {
    references: (root) =>
      root
        .get('metadata.labels')
        .children.flatMap((label) => (label.key === 'kubernetes.io/service-name' ? byName(label, 'Service') : [])),
  },
  Ingress: {
    references: (root) => [
      ...[...root.all('spec.defaultBackend.service'), ...root.all('spec.rules.http.paths.backend.service')].map(
        (service) =>
          byName(service.get('name'), 'Service', {
            edge: 'routes to',
            parts: [...servicePortsAt(service, 'port.name', 'name'), ...servicePortsAt(service, 'port.number')],
          }),
      ),
      ...namesAt(root, 'spec.tls.secretName', 'Secret', { edge: 'uses' }),
      ...namesAt(root, 'spec.ingressClassName', 'IngressClass', clusterScoped),
    ],
    implies: (root) =>
      root.get('metadata.annotations').children.some(({ key }) => issuerAnnotation.test(key))
        ? namesAt(root, 'spec.tls.secretName', 'Secret')
        : [],
  },
  NetworkPolicy: { references: networkPolicy },
  PersistentVolumeClaim: {
    references: (root) => [
      ...namesAt(root, 'spec.volumeName', 'PersistentVolume', { ...clusterScoped, edge: 'uses' }),
      ...claimSpec(root.get('spec')),
    ],
  },
  PersistentVolume: {
    references: (root) => [
      ...namesAt(root, 'spec.storageClassName', 'StorageClass', { ...clusterScoped, optional: true }),
      ...root.all('spec.claimRef').map((claim) => byObject(claim, 'PersistentVolumeClaim', { optional: true })),
      ...nodeSelectorTerms(root, 'spec.nodeAffinity.required.nodeSelectorTerms'),
    ],
    // Static binding compares class names, and needs no StorageClass object.
    implies: (root) => namesAt(root, 'spec.storageClassName', 'StorageClass'),
  },
  ServiceAccount: {
    references: (root) => namesAt(root, 'secrets|imagePullSecrets.name', 'Secret', { optional: true }),
  },
  Secret: {
    references: (root) =>
      root
        .get('metadata.annotations')
        .children.flatMap((each) =>
          each.key === 'kubernetes.io/service-account.name' ? byName(each, 'ServiceAccount') : [],
        ),
  },
  RoleBinding: binding,
  ClusterRoleBinding: binding,
  ClusterRole: {
    references: (root) =>
      selectorsAt(root, 'aggregationRule.clusterRoleSelectors', 'ClusterRole', { ...clusterScoped, optional: true }),
  },
  MutatingWebhookConfiguration: webhooks,
  ValidatingWebhookConfiguration: webhooks,
  MutatingAdmissionPolicyBinding: policyBinding('MutatingAdmissionPolicy'),
  ValidatingAdmissionPolicyBinding: policyBinding('ValidatingAdmissionPolicy'),
  APIService: { references: (root) => serviceAt(root, 'spec.service') },
  CustomResourceDefinition: { references: (root) => serviceAt(root, 'spec.conversion.webhook.clientConfig.service') },
  RuntimeClass: { references: (root) => labelMapsAt(root, 'scheduling.nodeSelector', 'Node', clusterScoped) },
  ResourceClaim: deviceClasses('spec'),
  ResourceClaimTemplate: deviceClasses('spec.spec'),
  'Certificate.cert-manager.io': writesSecret('spec.secretName'),
  'SealedSecret.bitnami.com': writesSecret('metadata.name'),
  'ExternalSecret.external-secrets.io': writesSecret('spec.target.name', 'metadata.name'),
};
