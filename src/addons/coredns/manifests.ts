// The objects of cluster DNS, as kubeadm creates them: a Deployment `coredns` behind the Service `kube-dns`.

import type { Deployment, ObjectMeta, Service, Toleration } from '../../kubernetes/api/generated/types.ts';
import { configMaps, type Draft, deployments, services } from '../../kubernetes/client/resources.ts';
import type { Manifest, ManifestContext } from '../addon.ts';
import { coreDnsImage, hostedNodeSelector, manifest, rule, serviceAccountManifests } from '../shared/manifests.ts';

const namespace = 'kube-system';
const labels = { 'k8s-app': 'kube-dns' };

const corefile = (dnsDomain: string) => `.:53 {
    errors
    kubernetes ${dnsDomain} in-addr.arpa ip6.arpa {
       pods insecure
       ttl 30
       short
    }
    forward . /etc/resolv.conf
    reload
}
`;

const deployment = (tolerations: Toleration[]): Draft<Deployment> => ({
  metadata: { name: 'coredns', namespace, labels },
  spec: {
    replicas: 2,
    strategy: { type: 'RollingUpdate', rollingUpdate: { maxUnavailable: 1 } },
    selector: { matchLabels: labels },
    template: {
      metadata: { labels } as unknown as ObjectMeta,
      spec: {
        priorityClassName: 'system-cluster-critical',
        nodeSelector: hostedNodeSelector,
        serviceAccountName: 'coredns',
        // It must not forward queries to itself.
        dnsPolicy: 'Default',
        tolerations: [{ key: 'CriticalAddonsOnly', operator: 'Exists' }, ...tolerations],
        affinity: {
          podAntiAffinity: {
            preferredDuringSchedulingIgnoredDuringExecution: [
              {
                weight: 100,
                podAffinityTerm: { labelSelector: { matchLabels: labels }, topologyKey: 'kubernetes.io/hostname' },
              },
            ],
          },
        },
        containers: [
          {
            name: 'coredns',
            image: coreDnsImage,
            args: ['-conf', '/etc/coredns/Corefile'],
            ports: [
              { name: 'dns', containerPort: 53, protocol: 'UDP' },
              { name: 'dns-tcp', containerPort: 53, protocol: 'TCP' },
            ],
            volumeMounts: [{ name: 'config-volume', mountPath: '/etc/coredns', readOnly: true }],
            terminationMessagePolicy: 'File',
          },
        ],
        volumes: [
          { name: 'config-volume', configMap: { name: 'coredns', items: [{ key: 'Corefile', path: 'Corefile' }] } },
        ],
      },
    },
  },
});

const service = (clusterIP: string): Draft<Service> => ({
  metadata: {
    name: 'kube-dns',
    namespace,
    labels: { ...labels, 'kubernetes.io/cluster-service': 'true', 'kubernetes.io/name': 'CoreDNS' },
  },
  spec: {
    clusterIP,
    selector: labels,
    ports: [
      { name: 'dns', port: 53, protocol: 'UDP' },
      { name: 'dns-tcp', port: 53, protocol: 'TCP' },
    ],
  },
});

const rules = [
  rule('', ['endpoints', 'services', 'pods', 'namespaces'], ['list', 'watch']),
  rule('discovery.k8s.io', ['endpointslices'], ['list', 'watch']),
];

export const manifests = ({
  serviceSubnet,
  dnsDomain = 'cluster.local',
  tolerations = [],
}: ManifestContext & { tolerations?: Toleration[] }): Manifest[] => [
  ...serviceAccountManifests(namespace, 'coredns', rules, 'system:coredns'),
  manifest(configMaps, { metadata: { name: 'coredns', namespace }, data: { Corefile: corefile(dnsDomain) } }),
  // Kubelets write this address, number 10 of the Service subnet, into pods' resolv.conf.
  manifest(services, service(serviceSubnet.replace(/\d+\/\d+$/, '10'))),
  manifest(deployments, deployment(tolerations)),
];
