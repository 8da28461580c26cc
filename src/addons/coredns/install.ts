// What a new cluster is given for DNS: a Deployment `coredns` behind the Service `kube-dns`, its Corefile in a ConfigMap, its account and rights. As kubeadm does.
//
// Invariant: made only where the ClusterRole, which comes last, is not there yet. What a learner deletes or changes stays so.

import type {
  ClusterRole,
  ClusterRoleBinding,
  ConfigMap,
  Deployment,
  ObjectMeta,
  Service,
  ServiceAccount,
} from '../../api/generated/types.ts';
import {
  clusterRoleBindings,
  clusterRoles,
  configMaps,
  type Draft,
  deployments,
  isNotFound,
  type RestClient,
  serviceAccounts,
  services,
} from '../../client/index.ts';
import { create } from '../install.ts';

const namespace = 'kube-system';
const labels = { 'k8s-app': 'kube-dns' };

const corefile = `.:53 {
    errors
    kubernetes cluster.local in-addr.arpa ip6.arpa {
       pods insecure
       ttl 30
       short
    }
    forward . /etc/resolv.conf
    reload
}
`;

const config: Draft<ConfigMap> = { metadata: { name: 'coredns', namespace }, data: { Corefile: corefile } };
const account: Draft<ServiceAccount> = { metadata: { name: 'coredns', namespace } };

const deployment: Draft<Deployment> = {
  metadata: { name: 'coredns', namespace, labels },
  spec: {
    replicas: 2,
    strategy: { type: 'RollingUpdate', rollingUpdate: { maxUnavailable: 1 } },
    selector: { matchLabels: labels },
    template: {
      metadata: { labels } as unknown as ObjectMeta,
      spec: {
        priorityClassName: 'system-cluster-critical',
        // the program is the page's: no Docker host has it
        nodeSelector: { 'kubernetes.io/arch': '386' },
        serviceAccountName: 'coredns',
        // it cannot ask itself
        dnsPolicy: 'Default',
        tolerations: [{ key: 'CriticalAddonsOnly', operator: 'Exists' }],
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
            image: 'registry.k8s.io/coredns/coredns:v1.12.1',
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
};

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

const binding: Draft<ClusterRoleBinding> = {
  metadata: { name: 'system:coredns' },
  roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'system:coredns' },
  subjects: [{ kind: 'ServiceAccount', name: 'coredns', namespace }],
};

const role: Draft<ClusterRole> = {
  metadata: { name: 'system:coredns' },
  rules: [
    { apiGroups: [''], resources: ['endpoints', 'services', 'pods', 'namespaces'], verbs: ['list', 'watch'] },
    { apiGroups: ['discovery.k8s.io'], resources: ['endpointslices'], verbs: ['list', 'watch'] },
  ],
};

/** `address`: the one that kubelets write into pods' resolv.conf. Rejects if the API server does not answer. */
export async function installCoreDns(client: RestClient, address: string): Promise<void> {
  const known = await client.get(clusterRoles, { name: 'system:coredns' }).catch((error) => {
    if (isNotFound(error)) return undefined;
    throw error;
  });
  if (known) return;
  await create(client, serviceAccounts, account);
  await create(client, configMaps, config);
  await create(client, services, service(address));
  await create(client, clusterRoleBindings, binding);
  await create(client, deployments, deployment);
  await create(client, clusterRoles, role);
}
