// Field specs select the fields that a transformer changes. `configurations` adds to the defaults below.

import { isObject } from '../../../base/lib/is-object.ts';
import type { KubeObject } from '../object.ts';
import { hasKind, idOf, idText } from './item.ts';
import type { Container, Place } from './paths.ts';
import type { Configuration, FieldSpec } from './schema.ts';

const unescapedSlash = /(?<!\\)\//;

/**
 * Returns the fields that `specs` select, without duplicates. A path applies to every item of a list on its way.
 * `create` adds missing parents, except those written `name[]`.
 */
export function fieldsOf(object: KubeObject, specs: FieldSpec[] = []): Place[] {
  const id = idOf(object);
  const places: Place[] = [];
  for (const { path = '', create } of specs.filter((spec) => hasKind(id, spec))) {
    const walk = (value: unknown, steps: string[]): void => {
      if (Array.isArray(value)) for (const each of value) walk(each, steps);
      else if (isObject(value)) {
        const [step = '', ...rest] = steps;
        const key = step.replace(/\[\]$/, '').replaceAll('\\/', '/');
        const holder = value as Container;
        const isInherited = key in holder && !Object.hasOwn(holder, key);
        if (!key || isInherited) throw new Error(`invalid field path '${path}'`);
        const isMissing = holder[key] === undefined || holder[key] === null;
        const mayCreate = create && !step.endsWith('[]');
        if (isMissing && !mayCreate) return;
        if (rest.length > 0) {
          holder[key] ??= {};
          walk(holder[key], rest);
        } else if (!places.some((each) => each.holder === holder && each.key === key)) places.push({ holder, key });
      } else if (value !== null)
        throw new Error(`considering field '${path}' of object ${idText(id)}: expected sequence or mapping node`);
    };
    walk(object, path.replace(/^\//, '').split(unescapedSlash));
  }
  return places;
}

/** `kinds` is a space-separated list of KIND or KIND.GROUP. An empty string selects every kind. */
const at = (kinds: string, ...paths: string[]): FieldSpec[] =>
  kinds.split(' ').flatMap((name) => {
    const [kind, ...group] = name.split('.');
    return paths.map((path) => ({ kind, group: group.join('.'), path }));
  });
const created = (kinds: string, ...paths: string[]) => at(kinds, ...paths).map((spec) => ({ ...spec, create: true }));

const podSpecs: Record<string, string> = {
  Pod: 'spec',
  PodTemplate: 'template/spec',
  CronJob: 'spec/jobTemplate/spec/template/spec',
};
const inPods = (kinds: string, ...paths: string[]) =>
  at(kinds, ...paths).map((spec) => ({
    ...spec,
    path: `${podSpecs[spec.kind!] ?? 'spec/template/spec'}/${spec.path}`,
  }));
const inContainers = (...paths: string[]) => paths.flatMap((path) => [`containers/${path}`, `initContainers/${path}`]);
const workloads = 'Pod Deployment DaemonSet StatefulSet Job CronJob';
const scalable = 'Deployment StatefulSet ReplicaSet ReplicationController';

const inMetadata = (field: string) => [
  ...created('', `metadata/${field}`),
  ...created(
    'ReplicationController Deployment ReplicaSet DaemonSet StatefulSet.apps Job.batch',
    `spec/template/metadata/${field}`,
  ),
  ...created('CronJob.batch', `spec/jobTemplate/metadata/${field}`, `spec/jobTemplate/spec/template/metadata/${field}`),
];
const templateLabels = [
  ...inMetadata('labels'),
  ...created('StatefulSet.apps', 'spec/volumeClaimTemplates[]/metadata/labels'),
];
const schedulingTerms = ['podAffinity', 'podAntiAffinity']
  .flatMap((type) => [
    `affinity/${type}/preferredDuringSchedulingIgnoredDuringExecution/podAffinityTerm`,
    `affinity/${type}/requiredDuringSchedulingIgnoredDuringExecution`,
  ])
  .concat('topologySpreadConstraints');

const dataUses = (type: string, volumeField: string, ...others: string[]) => [
  ...inPods(
    `${workloads} ReplicaSet PodTemplate`,
    ...inContainers(`env/valueFrom/${type}KeyRef/name`, `envFrom/${type}Ref/name`),
    `volumes/${type}/${volumeField}`,
    `volumes/projected/sources/${type}/name`,
    ...others,
  ),
  ...at('Role ClusterRole', 'rules/resourceNames'),
];
const podUses = (path: string) => inPods(`${workloads} ReplicationController`, path);
const nginx = 'metadata/annotations/nginx.ingress.kubernetes.io\\/';

/** The fields that refer to other objects, by the kind that is referred to. */
const references: Record<string, FieldSpec[]> = {
  ...Object.fromEntries(
    scalable.split(' ').map((kind) => [kind, at('HorizontalPodAutoscaler', 'spec/scaleTargetRef/name')]),
  ),
  ConfigMap: [...dataUses('configMap', 'name'), ...at('Ingress', `${nginx}fastcgi-params-configmap`)],
  Secret: [
    ...dataUses('secret', 'secretName', 'imagePullSecrets/name'),
    ...at(
      'Ingress',
      'spec/tls/secretName',
      `${nginx}auth-secret`,
      `${nginx}auth-tls-secret`,
      `${nginx.replace('nginx.', '')}auth-secret`,
    ),
    ...at('ServiceAccount', 'imagePullSecrets/name'),
    ...at(
      'StorageClass',
      ...['secretName', 'adminSecretName', 'userSecretName', 'secretRef'].map((name) => `parameters/${name}`),
    ),
    ...at('PersistentVolume', 'spec/azureFile/secretName'),
    ...inPods('Service.serving.knative.dev', 'containers/env/valueFrom/secretKeyRef/name'),
  ],
  Service: [
    ...at('StatefulSet.apps', 'spec/serviceName'),
    ...at('Ingress', 'spec/rules/http/paths/backend/service/name', 'spec/defaultBackend/service/name'),
    ...at('Ingress', 'spec/rules/http/paths/backend/serviceName', 'spec/backend/serviceName'),
    ...at('APIService', 'spec/service/name'),
    ...at('ValidatingWebhookConfiguration MutatingWebhookConfiguration', 'webhooks/clientConfig/service'),
  ],
  Role: at('RoleBinding', 'roleRef/name'),
  ClusterRole: at('RoleBinding ClusterRoleBinding', 'roleRef/name'),
  ServiceAccount: [...at('RoleBinding ClusterRoleBinding', 'subjects'), ...podUses('serviceAccountName')],
  PersistentVolumeClaim: podUses('volumes/persistentVolumeClaim/claimName'),
  PersistentVolume: [...at('PersistentVolumeClaim', 'spec/volumeName'), ...at('ClusterRole', 'rules/resourceNames')],
  StorageClass: [
    ...at('PersistentVolume PersistentVolumeClaim', 'spec/storageClassName'),
    ...at('StatefulSet', 'spec/volumeClaimTemplates/spec/storageClassName'),
  ],
  PriorityClass: podUses('priorityClassName'),
  ValidatingAdmissionPolicy: at('ValidatingAdmissionPolicyBinding', 'spec/policyName'),
};

export const defaultConfiguration: Required<Configuration> = {
  namePrefix: at('', 'metadata/name'),
  nameSuffix: at('', 'metadata/name'),
  namespace: [
    ...at('Namespace', 'metadata/name'),
    ...created('APIService', 'spec/service/namespace'),
    ...at('CustomResourceDefinition', 'spec/conversion/webhook/clientConfig/service/namespace'),
  ],
  templateLabels,
  commonLabels: [
    ...templateLabels,
    ...created('Service ReplicationController', 'spec/selector').map((spec) => ({ ...spec, version: 'v1' })),
    ...created('Deployment ReplicaSet DaemonSet StatefulSet.apps', 'spec/selector/matchLabels'),
    ...at('Job.batch PodDisruptionBudget.policy', 'spec/selector/matchLabels'),
    ...at('CronJob.batch', 'spec/jobTemplate/spec/selector/matchLabels'),
    ...at(
      'NetworkPolicy.networking.k8s.io',
      ...['spec', 'spec/ingress/from', 'spec/egress/to'].map((path) => `${path}/podSelector/matchLabels`),
    ),
    ...inPods(
      'Deployment.apps StatefulSet.apps',
      ...schedulingTerms.map((path) => `${path}/labelSelector/matchLabels`),
    ),
  ],
  commonAnnotations: inMetadata('annotations'),
  images: inPods('Pod Deployment ReplicaSet DaemonSet StatefulSet Job', 'volumes/image/reference'),
  replicas: created(scalable, 'spec/replicas'),
  varReference: [
    ...at('', 'metadata/labels', 'metadata/annotations'),
    ...inPods(`${workloads} ReplicaSet`, ...inContainers('args', 'command', 'env/value', 'volumeMounts/mountPath')),
    ...inPods('Pod Deployment ReplicaSet DaemonSet Job', 'volumes/nfs/server'),
    ...at('Deployment', 'spec/template/metadata/annotations'),
    ...at('Ingress', 'spec/rules/host', 'spec/tls/hosts', 'spec/tls/secretName'),
    ...at('PersistentVolume', 'spec/nfs/server'),
    ...at('Service', 'spec/ports/port', 'spec/ports/targetPort'),
    ...at('StatefulSet', 'spec/volumeClaimTemplates/spec/nfs/server'),
  ],
  nameReference: Object.entries(references).map(([kind, fieldSpecs]) => ({ kind, fieldSpecs })),
};

export function mergeConfigurations(base: Required<Configuration>, added: Configuration): Required<Configuration> {
  const keys = Object.keys(added) as (keyof Configuration)[];
  return { ...base, ...Object.fromEntries(keys.map((key) => [key, [...new Set([...base[key], ...added[key]!])]])) };
}
