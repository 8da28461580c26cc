import { expect, test } from 'vitest';
import type { KubeObject } from '../object.ts';
import { needsOf } from './manifests.ts';

const object = (kind: string, spec: object, more: object = {}): KubeObject =>
  ({ apiVersion: 'v1', kind, metadata: { name: 'x' }, spec, ...more }) as KubeObject;

test('lists each Drydock-specific dependency once, with its alternative', () => {
  const template = {
    spec: {
      initContainers: [{ image: 'shop' }],
      containers: [{ image: 'nginx' }, { image: 'docker.io/library/shop:latest' }],
      schedulerName: 'mine',
      nodeSelector: { disk: 'ssd', 'kubernetes.io/os': 'linux' },
    },
  };
  const loaded = ['docker.io/library/shop:latest'];
  expect(
    needsOf(
      [
        object('Deployment', { template }),
        object('Ingress', {}),
        object('Ingress', {}),
        object('Service', { type: 'LoadBalancer' }),
        object('StorageClass', {}, { provisioner: 'disk.csi.drydock.dev' }),
        object('ConfigMap', {}),
      ],
      loaded,
    ),
  ).toEqual([
    'the image shop, which you loaded into Drydock from a file: kind load image-archive FILE',
    'the image docker.io/library/shop:latest, which you loaded into Drydock from a file: kind load image-archive FILE',
    'the scheduler mine for Deployment x: it runs in Drydock only. Without it, remove schedulerName',
    'a node for Deployment x: kubectl label node NAME disk=ssd --overwrite',
    'an ingress controller, for Ingresses',
    'a load balancer, such as cloud-provider-kind, for Services of that type',
    'another provisioner in StorageClass x: disk.csi.drydock.dev provisions volumes in Drydock only',
  ]);
});
