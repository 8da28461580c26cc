// The objects of the registry, which have the names that minikube's have.

import type { ObjectMeta } from '../../kubernetes/api/generated/types.ts';
import { localhostLabel } from '../../kubernetes/api/localhost-service.ts';
import { deployments, persistentVolumeClaims, services } from '../../kubernetes/client/resources.ts';
import type { Manifest } from '../addon.ts';
import { manifest } from '../shared/manifests.ts';

const port = 5000;
const labels = { app: 'registry' };
const metadata = { name: 'registry', namespace: 'kube-system', labels };

export const manifests: Manifest[] = [
  manifest(persistentVolumeClaims, {
    metadata,
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
  }),
  manifest(services, {
    metadata: { ...metadata, labels: { ...labels, [localhostLabel]: 'true' } },
    spec: { selector: labels, ports: [{ name: 'http', port }] },
  }),
  manifest(deployments, {
    metadata,
    spec: {
      selector: { matchLabels: labels },
      // The volume attaches to one node at a time.
      strategy: { type: 'Recreate' },
      template: {
        metadata: { labels } as unknown as ObjectMeta,
        spec: {
          automountServiceAccountToken: false,
          // The registry would read REGISTRY_PORT and the like, from its own Service, as settings.
          enableServiceLinks: false,
          containers: [
            {
              name: 'registry',
              image: 'registry:2',
              env: [{ name: 'REGISTRY_STORAGE_DELETE_ENABLED', value: 'true' }],
              ports: [{ containerPort: port }],
              startupProbe: { tcpSocket: { port }, periodSeconds: 1, failureThreshold: 300 },
              volumeMounts: [
                { name: 'images', mountPath: '/var/lib/registry' },
                { name: 'auth', mountPath: '/auth', readOnly: true },
              ],
            },
          ],
          volumes: [
            { name: 'images', persistentVolumeClaim: { claimName: metadata.name } },
            { name: 'auth', secret: { secretName: 'registry-auth', optional: true } },
          ],
        },
      },
    },
  }),
];
