// The objects of the add-on. Prometheus reads a copy of its ConfigMap, which the image in
// images/containers/config-reloader replaces only with files that Prometheus accepts.

import type { Container, Deployment } from '../../kubernetes/api/generated/types.ts';
import { configMaps, persistentVolumeClaims } from '../../kubernetes/client/resources.ts';
import type { Manifest } from '../addon.ts';
import { componentManifests, manifest, namespaceManifest, readVerbs, rule } from '../shared/manifests.ts';
import { configFiles } from './config.ts';
import { manifests as kubeStateMetrics } from './kube-state-metrics/manifests.ts';
import { name, namespace, reloaderContainer, version } from './names.ts';

const nobody = 65534;
const port = 9090;

const volumeMounts = [
  { name: 'config', mountPath: '/etc/prometheus' },
  { name: 'data', mountPath: '/prometheus' },
];

const server: Container = {
  name,
  image: `quay.io/prometheus/prometheus:v${version}`,
  args: [
    '--config.file=/etc/prometheus/prometheus.yml',
    '--web.enable-lifecycle',
    '--storage.tsdb.path=/prometheus',
    '--storage.tsdb.retention.time=6h',
    '--storage.tsdb.retention.size=100MB',
    // Short blocks bound the write-ahead log that a restart replays. The default segments would not fit the volume.
    '--storage.tsdb.min-block-duration=30m',
    '--storage.tsdb.max-block-duration=30m',
    '--storage.tsdb.wal-segment-size=10MB',
    '--storage.tsdb.max-block-chunk-segment-size=8MB',
    // A query that is too large fails before it reaches the memory limit.
    '--query.max-samples=2000000',
    '--query.max-concurrency=4',
  ],
  env: [{ name: 'GOMEMLIMIT', value: '250MiB' }],
  ports: [{ name: 'http', containerPort: port }],
  resources: { requests: { cpu: '50m', memory: '100Mi' }, limits: { memory: '400Mi' } },
  startupProbe: { httpGet: { path: '/-/ready', port }, periodSeconds: 2, failureThreshold: 300 },
  volumeMounts,
};

const reloader: Container = {
  name: reloaderContainer,
  image: 'drydock.dev/prometheus/config-reloader:1.0.0',
  volumeMounts: [...volumeMounts, { name: 'config-map', mountPath: '/etc/config' }],
};

export function manifests(): Manifest[] {
  const metadata = { name, namespace };
  const component = componentManifests({
    ...metadata,
    image: server.image as string,
    labels: { 'app.kubernetes.io/name': name },
    rules: [
      rule('', ['nodes', 'services', 'endpoints', 'pods'], readVerbs),
      rule('', ['nodes/proxy', 'nodes/metrics'], ['get']),
      rule('discovery.k8s.io', ['endpointslices'], readVerbs),
      rule('networking.k8s.io', ['ingresses'], readVerbs),
      { nonResourceURLs: ['/metrics'], verbs: ['get'] },
    ],
    pod: {
      securityContext: { runAsNonRoot: true, runAsUser: nobody, runAsGroup: nobody, fsGroup: nobody },
      initContainers: [{ ...reloader, name: 'init-config', args: ['init'] }],
      containers: [server, reloader],
      volumes: [
        { name: 'config-map', configMap: { name } },
        { name: 'config', emptyDir: {} },
        { name: 'data', persistentVolumeClaim: { claimName: name } },
      ],
    },
    service: { ports: [{ name: 'http', port, targetPort: 'http' }] },
  });
  // Only one process can open the database.
  for (const object of component)
    if (object.kind === 'Deployment') (object as Deployment).spec.strategy = { type: 'Recreate' };
  return [
    namespaceManifest(namespace),
    manifest(configMaps, { metadata, data: configFiles }),
    manifest(persistentVolumeClaims, {
      metadata,
      spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '256Mi' } } },
    }),
    ...component,
    ...kubeStateMetrics(namespace),
  ];
}
