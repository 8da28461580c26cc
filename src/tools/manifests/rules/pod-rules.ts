// The references of a pod spec.

import { rootCertificateConfigMaps } from '../../../addons/system-namespaces.ts';
import type { Field } from './field.ts';
import {
  byName,
  clusterScoped,
  dataKeys,
  labelMapsAt,
  type NameReference,
  namesAt,
  type Part,
  partsAt,
  type Reference,
  selectorsAt,
} from './reference.ts';

export const containers = 'initContainers|containers';
const required = 'requiredDuringSchedulingIgnoredDuringExecution';
const preferred = 'preferredDuringSchedulingIgnoredDuringExecution';
const claimTemplateNames = (root: Field) => root.all('spec.volumeClaimTemplates.metadata.name');

/** A process can listen on an undeclared port, so a number is checked only if every container declares its ports. */
export const containerPort = (field: Field): Part => ({
  noun: 'port',
  field,
  definedIn: (pod) =>
    typeof field.value === 'number' && pod.all('spec.containers').some((each) => each.all('ports').length === 0)
      ? undefined
      : pod.all(`spec.${containers}.ports.name|containerPort`),
});

function dataSources(parent: Field, path: string, kind: string, nameField = 'name'): NameReference[] {
  return parent.all(path).map((source) => {
    const name = source.get(nameField);
    const published = kind === 'ConfigMap' && rootCertificateConfigMaps.includes(name.text);
    return byName(name, kind, {
      edge: published ? undefined : 'uses',
      optional: published || source.get('optional').value === true,
      parts: ['key', 'items.key'].flatMap((key) => partsAt(source, key, 'key', dataKeys)),
    });
  });
}

/** The configuration and storage that a pod uses. `root` is the pod or its workload. */
export function dataReferences(spec: Field, root: Field): NameReference[] {
  // A StatefulSet's claim templates replace volumes of the same name.
  const replaced = claimTemplateNames(root).map(({ text }) => text);
  return [
    ...spec
      .all('volumes')
      .filter((volume) => !replaced.includes(volume.get('name').text))
      .flatMap((volume) => [
        ...dataSources(volume, 'configMap', 'ConfigMap'),
        ...dataSources(volume, 'secret', 'Secret', 'secretName'),
        ...namesAt(volume, 'persistentVolumeClaim.claimName', 'PersistentVolumeClaim', { edge: 'uses' }),
        ...dataSources(volume, 'projected.sources.configMap', 'ConfigMap'),
        ...dataSources(volume, 'projected.sources.secret', 'Secret'),
      ]),
    ...spec
      .all(containers)
      .flatMap((container) => [
        ...dataSources(container, 'env.valueFrom.configMapKeyRef', 'ConfigMap'),
        ...dataSources(container, 'env.valueFrom.secretKeyRef', 'Secret'),
        ...dataSources(container, 'envFrom.configMapRef', 'ConfigMap'),
        ...dataSources(container, 'envFrom.secretRef', 'Secret'),
      ]),
    // The kubelet still attempts the pull without them.
    ...namesAt(spec, 'imagePullSecrets.name', 'Secret', { edge: 'uses', optional: true }),
  ];
}

function localParts(spec: Field, root: Field): Part[] {
  const volumes = () => [...spec.all('volumes.name'), ...claimTemplateNames(root)];
  return [
    ...partsAt(spec, `${containers}.volumeMounts|volumeDevices.name`, 'volume', volumes),
    ...partsAt(spec, `${containers}.resources.claims.name`, 'resource claim', () => spec.all('resourceClaims.name')),
    ...[`${containers}.env.valueFrom`, 'volumes.downwardAPI.items'].flatMap((path) =>
      partsAt(spec, `${path}.resourceFieldRef.containerName`, 'container', () => spec.all(`${containers}.name`)),
    ),
    ...spec.all(containers).flatMap((container) =>
      ['livenessProbe|readinessProbe|startupProbe', 'lifecycle.postStart|preStop']
        .flatMap((path) =>
          partsAt(container, `${path}.httpGet|tcpSocket.port`, 'port', () => container.all('ports.name|containerPort')),
        )
        // Health endpoints often listen on undeclared ports.
        .filter(({ field }) => typeof field.value !== 'number'),
    ),
  ];
}

/** The terms are alternatives, so only a single one has to match. */
export const nodeSelectorTerms = (root: Field, path: string): Reference[] =>
  selectorsAt(root, path, 'Node', { ...clusterScoped, optional: root.all(path).length > 1 });

function affinityTerm(term: Field, { optional }: { optional: boolean }): Reference[] {
  const namespaces = selectorsAt(term, 'namespaceSelector', 'Namespace', { ...clusterScoped, optional });
  const values = term.all('namespaces').map(({ text }) => text);
  const listed =
    values.length > 0 ? [{ key: 'kubernetes.io/metadata.name', operator: 'in' as const, values }] : undefined;
  // With both a list and a selector, their union is approximated by the empty selector, which matches all namespaces.
  const namespaceSelector = listed && namespaces[0] ? [] : (listed ?? namespaces[0]?.selector);
  return [
    ...namespaces,
    ...namesAt(term, 'namespaces', 'Namespace', { ...clusterScoped, optional }),
    ...selectorsAt(term, 'labelSelector', 'Pod', { optional, namespaceSelector }),
  ];
}

export const podSpecReferences = (spec: Field, root: Field): Reference[] => [
  ...dataReferences(spec, root),
  { by: 'part', kind: 'Pod', field: spec, parts: localParts(spec, root) },
  ...spec
    .all('serviceAccountName|serviceAccount')
    .map((name) => byName(name, 'ServiceAccount', { optional: name.text === 'default' })),
  ...namesAt(spec, 'subdomain', 'Service', { optional: true }),
  ...namesAt(spec, 'priorityClassName', 'PriorityClass', clusterScoped),
  ...namesAt(spec, 'runtimeClassName', 'RuntimeClass', clusterScoped),
  ...namesAt(spec, 'volumes.ephemeral.volumeClaimTemplate.spec.storageClassName', 'StorageClass', clusterScoped),
  ...namesAt(spec, 'volumes.csi.nodePublishSecretRef.name', 'Secret'),
  ...namesAt(spec, 'resourceClaims.resourceClaimName', 'ResourceClaim'),
  ...namesAt(spec, 'resourceClaims.resourceClaimTemplateName', 'ResourceClaimTemplate'),
  ...namesAt(spec, 'nodeName', 'Node', clusterScoped),
  ...labelMapsAt(spec, 'nodeSelector', 'Node', clusterScoped),
  ...nodeSelectorTerms(spec, `affinity.nodeAffinity.${required}.nodeSelectorTerms`),
  ...selectorsAt(spec, `affinity.nodeAffinity.${preferred}.preference`, 'Node', { ...clusterScoped, optional: true }),
  ...spec
    .all(`affinity.podAffinity|podAntiAffinity.${required}`)
    .flatMap((term) => affinityTerm(term, { optional: false })),
  ...spec
    .all(`affinity.podAffinity|podAntiAffinity.${preferred}.podAffinityTerm`)
    .flatMap((term) => affinityTerm(term, { optional: true })),
  ...selectorsAt(spec, 'topologySpreadConstraints.labelSelector', 'Pod'),
];
