// The objects that `kubeadm init` creates: its configuration, and what administrators and joining nodes need.
// Also the StorageClass `local-path`, which labs on such clusters expect.

import type { Manifest } from '../../../addons/addon.ts';
import { manifest, rule } from '../../../addons/shared/manifests.ts';
import { localPathProvisioner } from '../../../client/component-helpers/disk-driver.ts';
import {
  clusterRoleBindings,
  clusterRoles,
  configMaps,
  roleBindings,
  roles,
  storageClasses,
} from '../../../client/resources.ts';
import { decodeDefaults } from '../../../kubelet/service/configuration.ts';
import { toYaml } from '../../../lib/encoding/yaml.ts';
import type { ClusterConfig } from '../../config/config.ts';
import { advertiseAddress } from '../../config/pki.ts';
import { kubernetesVersion, pkiDir } from './layout.ts';

export const nodeTokenGroup = 'system:bootstrappers:kubeadm:default-node-token';

const apiGroup = 'rbac.authorization.k8s.io';

const bind = (name: string, role: string, group: string) =>
  manifest(clusterRoleBindings, {
    metadata: { name },
    roleRef: { apiGroup, kind: 'ClusterRole', name: role },
    subjects: [{ apiGroup, kind: 'Group', name: group }],
  });

/** A ConfigMap with one YAML document, and a role that lets `readers` get it. */
function sharedConfig(path: string, document: object, role: string, kind: 'User' | 'Group', readers: string[]) {
  const [namespace, name = '', key = ''] = path.split('/');
  const metadata = { namespace, name: role };
  return [
    manifest(configMaps, { metadata: { namespace, name }, data: { [key]: toYaml(document) } }),
    manifest(roles, { metadata, rules: [{ ...rule('', ['configmaps'], ['get']), resourceNames: [name] }] }),
    manifest(roleBindings, {
      metadata,
      roleRef: { apiGroup, kind: 'Role', name: role },
      subjects: readers.map((reader) => ({ apiGroup, kind, name: reader })),
    }),
  ];
}

/** `ca`: the cluster's CA certificate, in PEM. */
export function kubeadmObjects({ podSubnet, serviceSubnet }: ClusterConfig['networking'], ca: string): Manifest[] {
  const endpoint = `${advertiseAddress.address}:${advertiseAddress.port}`;
  const cluster = { server: `https://${endpoint}`, 'certificate-authority-data': btoa(ca) };
  const info = { apiVersion: 'v1', kind: 'Config', clusters: [{ name: '', cluster }] };
  const configuration = {
    apiVersion: 'kubeadm.k8s.io/v1beta4',
    kind: 'ClusterConfiguration',
    certificatesDir: pkiDir,
    clusterName: 'kubernetes',
    controlPlaneEndpoint: endpoint,
    encryptionAlgorithm: 'ECDSA-P256',
    etcd: { local: { dataDir: '/var/lib/etcd' } },
    imageRepository: 'registry.k8s.io',
    kubernetesVersion,
    networking: { dnsDomain: 'cluster.local', podSubnet, serviceSubnet },
  };
  const approval = 'system:certificates.k8s.io:certificatesigningrequests';
  return [
    bind('kubeadm:cluster-admins', 'cluster-admin', 'kubeadm:cluster-admins'),
    manifest(clusterRoles, { metadata: { name: 'kubeadm:get-nodes' }, rules: [rule('', ['nodes'], ['get'])] }),
    bind('kubeadm:get-nodes', 'kubeadm:get-nodes', nodeTokenGroup),
    bind('kubeadm:kubelet-bootstrap', 'system:node-bootstrapper', nodeTokenGroup),
    bind('kubeadm:node-autoapprove-bootstrap', `${approval}:nodeclient`, nodeTokenGroup),
    bind('kubeadm:node-autoapprove-certificate-rotation', `${approval}:selfnodeclient`, 'system:nodes'),
    ...sharedConfig('kube-public/cluster-info/kubeconfig', info, 'kubeadm:bootstrap-signer-clusterinfo', 'User', [
      'system:anonymous',
    ]),
    ...sharedConfig(
      'kube-system/kubeadm-config/ClusterConfiguration',
      configuration,
      'kubeadm:nodes-kubeadm-config',
      'Group',
      [nodeTokenGroup, 'system:nodes'],
    ),
    ...sharedConfig('kube-system/kubelet-config/kubelet', decodeDefaults(), 'kubeadm:kubelet-config', 'Group', [
      nodeTokenGroup,
      'system:nodes',
    ]),
    manifest(storageClasses, {
      metadata: { name: 'local-path' },
      provisioner: localPathProvisioner,
      volumeBindingMode: 'WaitForFirstConsumer',
    }),
  ];
}
