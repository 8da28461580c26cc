// The objects of kube-state-metrics.

import type { Manifest } from '../../addon.ts';
import { componentManifests, rule } from '../../shared/manifests.ts';
import { exportedResources } from './families.ts';

export const metricsPort = 8080;

const name = 'kube-state-metrics';
const annotations = { 'prometheus.io/scrape': 'true', 'prometheus.io/port': `${metricsPort}` };

export const manifests = (namespace: string): Manifest[] =>
  componentManifests({
    namespace,
    name,
    image: 'registry.k8s.io/kube-state-metrics/kube-state-metrics:v2.17.0',
    labels: { 'app.kubernetes.io/name': name },
    rules: exportedResources.map(({ resource }) => rule(resource.group, [resource.resource], ['list', 'watch'])),
    container: { ports: [{ name: 'http-metrics', containerPort: metricsPort }] },
    service: { ports: [{ name: 'http-metrics', port: metricsPort, targetPort: 'http-metrics' }] },
  }).map((object) =>
    object.kind === 'Service' ? { ...object, metadata: { ...object.metadata, annotations } } : object,
  );
