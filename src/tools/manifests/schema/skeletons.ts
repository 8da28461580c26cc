// Minimal manifests of common kinds. Each can be applied as it is, and uses only bundled images.

import { stringify } from 'yaml';

export interface Skeleton {
  kind: string;
  /** In Monaco's snippet syntax. All occurrences of the name are edited together. */
  snippet: string;
}

const name = 'NAME';
const labels = { app: name };
const selector = { matchLabels: labels };
const server = { containers: [{ name: 'nginx', image: 'nginx:1.22', ports: [{ containerPort: 80 }] }] };
const workload = { selector, template: { metadata: { labels }, spec: server } };
const job = {
  template: { spec: { restartPolicy: 'Never', containers: [{ name: 'task', image: 'busybox', command: ['date'] }] } },
};
const rbac = 'rbac.authorization.k8s.io';

const skeleton = (kind: string, value: object): Skeleton => ({
  kind,
  snippet: stringify(value, { aliasDuplicateObjects: false }).replaceAll(name, `\${1:example}`),
});
const manifest = (apiVersion: string, kind: string, fields = {}) =>
  skeleton(kind, { apiVersion, kind, metadata: { name }, ...fields });

export const manifestSkeletons: readonly Skeleton[] = [
  manifest('v1', 'Pod', { metadata: { name, labels }, spec: server }),
  manifest('apps/v1', 'Deployment', { spec: { replicas: 2, ...workload } }),
  manifest('v1', 'Service', { spec: { selector: labels, ports: [{ port: 80, targetPort: 80 }] } }),
  manifest('v1', 'ConfigMap', { data: { LOG_LEVEL: 'info' } }),
  manifest('v1', 'Secret', { stringData: { password: 'change-me' } }),
  manifest('networking.k8s.io/v1', 'Ingress', {
    spec: {
      rules: [
        { http: { paths: [{ path: '/', pathType: 'Prefix', backend: { service: { name, port: { number: 80 } } } }] } },
      ],
    },
  }),
  manifest('v1', 'PersistentVolumeClaim', {
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '100Mi' } } },
  }),
  manifest('apps/v1', 'StatefulSet', { spec: { serviceName: name, replicas: 2, ...workload } }),
  manifest('apps/v1', 'DaemonSet', { spec: workload }),
  manifest('batch/v1', 'Job', { spec: job }),
  manifest('batch/v1', 'CronJob', { spec: { schedule: '*/5 * * * *', jobTemplate: { spec: job } } }),
  manifest('v1', 'Namespace'),
  manifest('v1', 'ServiceAccount'),
  manifest(`${rbac}/v1`, 'Role', { rules: [{ apiGroups: [''], resources: ['pods'], verbs: ['get', 'list'] }] }),
  manifest(`${rbac}/v1`, 'RoleBinding', {
    roleRef: { apiGroup: rbac, kind: 'Role', name },
    subjects: [{ kind: 'ServiceAccount', name }],
  }),
  manifest('networking.k8s.io/v1', 'NetworkPolicy', {
    spec: { podSelector: selector, policyTypes: ['Ingress'], ingress: [{ from: [{ podSelector: {} }] }] },
  }),
  manifest('autoscaling/v2', 'HorizontalPodAutoscaler', {
    spec: {
      scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name },
      minReplicas: 1,
      maxReplicas: 5,
      metrics: [
        { type: 'Resource', resource: { name: 'cpu', target: { type: 'AverageValue', averageValue: '100m' } } },
      ],
    },
  }),
  manifest('policy/v1', 'PodDisruptionBudget', { spec: { maxUnavailable: 1, selector } }),
];

export const toolSkeletons = {
  Kustomization: skeleton('Kustomization', {
    apiVersion: 'kustomize.config.k8s.io/v1beta1',
    kind: 'Kustomization',
    resources: [`${name}.yaml`],
  }),
  Chart: skeleton('Chart', { apiVersion: 'v2', name, version: '0.1.0' }),
};
