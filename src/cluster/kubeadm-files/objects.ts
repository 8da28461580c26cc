// The objects that `kubeadm init` creates: its configuration, and what administrators and joining nodes need.
// Also the StorageClass `local-path`, which labs on such clusters expect.

import type { Manifest } from '../../addons/addon.ts';
import { manifest, rule } from '../../addons/shared/manifests.ts';
import { toYaml } from '../../base/lib/encoding/yaml.ts';
import { localPathClass } from '../../kubernetes/client/component-helpers/local-path-class.ts';
import { clusterRoleBindings, clusterRoles, configMaps, storageClasses } from '../../kubernetes/client/resources.ts';
import { decodeDefaults } from '../../kubernetes/kubelet/service/configuration.ts';
import { clusterInfoObjects } from './cluster-info.ts';
import { type ClusterConfiguration, endpointOf } from './configuration.ts';
import type { ControlPlaneNode } from './layout.ts';
import { rbacGroup as apiGroup, readerRole } from './reader-role.ts';

export const nodeTokenGroup = 'system:bootstrappers:kubeadm:default-node-token';

const roleKey = 'node-role.kubernetes.io/control-plane';
export const controlPlaneLabels = { [roleKey]: '', 'node.kubernetes.io/exclude-from-external-load-balancers': '' };
export const controlPlaneTaint = { key: roleKey, effect: 'NoSchedule' };

const bind = (name: string, role: string, group: string) =>
  manifest(clusterRoleBindings, {
    metadata: { name },
    roleRef: { apiGroup, kind: 'ClusterRole', name: role },
    subjects: [{ apiGroup, kind: 'Group', name: group }],
  });

interface ConfigMapKey {
  namespace: string;
  name: string;
  key: string;
}

const kubeadmConfig = { namespace: 'kube-system', name: 'kubeadm-config', key: 'ClusterConfiguration' };
const kubeletConfig = { namespace: 'kube-system', name: 'kubelet-config', key: 'kubelet' };

const nodeGroups = [nodeTokenGroup, 'system:nodes'];

/** A ConfigMap with one YAML document, and the role that lets nodes read it. */
function sharedConfig({ namespace, name, key }: ConfigMapKey, document: object, role: string) {
  return [
    manifest(configMaps, { metadata: { namespace, name }, data: { [key]: toYaml(document) } }),
    ...readerRole('configmaps', { namespace, name }, role, 'Group', nodeGroups),
  ];
}

/** What gives admin.conf its rights. */
export const adminBinding = bind('kubeadm:cluster-admins', 'cluster-admin', 'kubeadm:cluster-admins');

export const configurationObjects = (configuration: ClusterConfiguration): Manifest[] =>
  sharedConfig(kubeadmConfig, configuration, 'kubeadm:nodes-kubeadm-config');

export const kubeletConfigObjects = (kubelet: object): Manifest[] =>
  sharedConfig(kubeletConfig, kubelet, 'kubeadm:kubelet-config');

/** What joining nodes need. `ca`: the cluster's CA certificate, in PEM. */
export function bootstrapObjects({ configuration, node }: ControlPlaneNode, ca: string): Manifest[] {
  const cluster = { server: `https://${endpointOf(configuration, node.ip)}`, 'certificate-authority-data': btoa(ca) };
  const info = { apiVersion: 'v1', kind: 'Config', clusters: [{ name: '', cluster }] };
  const approval = 'system:certificates.k8s.io:certificatesigningrequests';
  return [
    manifest(clusterRoles, { metadata: { name: 'kubeadm:get-nodes' }, rules: [rule('', ['nodes'], ['get'])] }),
    bind('kubeadm:get-nodes', 'kubeadm:get-nodes', nodeTokenGroup),
    bind('kubeadm:kubelet-bootstrap', 'system:node-bootstrapper', nodeTokenGroup),
    bind('kubeadm:node-autoapprove-bootstrap', `${approval}:nodeclient`, nodeTokenGroup),
    bind('kubeadm:node-autoapprove-certificate-rotation', `${approval}:selfnodeclient`, 'system:nodes'),
    ...clusterInfoObjects(toYaml(info)),
  ];
}

/** All of them, for a cluster that the page initializes itself. */
export function kubeadmObjects(layout: ControlPlaneNode, ca: string): Manifest[] {
  return [
    adminBinding,
    ...bootstrapObjects(layout, ca),
    ...configurationObjects(layout.configuration),
    ...kubeletConfigObjects(decodeDefaults()),
    manifest(storageClasses, localPathClass),
  ];
}
