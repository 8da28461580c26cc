// The objects of upstream's kube-flannel.yml. Nodes already have the CNI plugin, so no init container installs it.

import type { Container, ObjectMeta } from '../../kubernetes/api/generated/types.ts';
import { configMaps, daemonSets, namespaces } from '../../kubernetes/client/resources.ts';
import type { Manifest, ManifestContext } from '../addon.ts';
import { emulatedNodeSelector, manifest, readVerbs, rule, serviceAccountManifests } from '../shared/manifests.ts';
import { configDirectory, configMapName, daemonSetName, image, namespace, version } from './names.ts';

const podLabels = { app: 'flannel', tier: 'node' };
const labels = { ...podLabels, 'k8s-app': 'flannel' };
const configMount = { name: 'flannel-cfg', mountPath: configDirectory };

const cniConfig = {
  name: 'cbr0',
  cniVersion: '0.3.1',
  plugins: [
    { type: 'flannel', delegate: { hairpinMode: true, isDefaultGateway: true } },
    { type: 'portmap', capabilities: { portMappings: true } },
  ],
};

const installCni: Container = {
  name: 'install-cni',
  image: `${image}:v${version}`,
  command: ['cp'],
  args: ['-f', `${configDirectory}/cni-conf.json`, '/etc/cni/net.d/10-flannel.conflist'],
  volumeMounts: [{ name: 'cni', mountPath: '/etc/cni/net.d' }, configMount],
};

const daemon: Container = {
  name: 'kube-flannel',
  image: `${image}:v${version}`,
  command: ['/opt/bin/flanneld'],
  args: ['--ip-masq', '--kube-subnet-mgr'],
  securityContext: { capabilities: { add: ['NET_ADMIN', 'NET_RAW'] } },
  volumeMounts: [{ name: 'run', mountPath: '/run/flannel' }, configMount],
};

const json = (value: object) => `${JSON.stringify(value, undefined, 2)}\n`;

export const manifests = ({ podSubnet }: ManifestContext): Manifest[] => [
  manifest(namespaces, {
    metadata: { name: namespace, labels: { 'k8s-app': 'flannel', 'pod-security.kubernetes.io/enforce': 'privileged' } },
    spec: {},
  }),
  ...serviceAccountManifests(
    namespace,
    'flannel',
    [rule('', ['pods'], ['get']), rule('', ['nodes'], readVerbs), rule('', ['nodes/status'], ['patch'])],
    'flannel',
  ),
  manifest(configMaps, {
    metadata: { name: configMapName, namespace, labels },
    data: {
      'cni-conf.json': json(cniConfig),
      'net-conf.json': json({ Network: podSubnet, Backend: { Type: 'vxlan' } }),
    },
  }),
  manifest(daemonSets, {
    metadata: { name: daemonSetName, namespace, labels },
    spec: {
      selector: { matchLabels: { app: 'flannel' } },
      template: {
        metadata: { labels: podLabels } as unknown as ObjectMeta,
        spec: {
          serviceAccountName: 'flannel',
          hostNetwork: true,
          priorityClassName: 'system-node-critical',
          // Docker nodes have no CNI configuration or tunnels.
          nodeSelector: emulatedNodeSelector,
          // A node is NotReady, and so tainted, until this pod has run on it.
          tolerations: [{ operator: 'Exists', effect: 'NoSchedule' }],
          initContainers: [installCni],
          containers: [daemon],
          volumes: [
            { name: 'run', hostPath: { path: '/run/flannel', type: 'DirectoryOrCreate' } },
            { name: 'cni', hostPath: { path: '/etc/cni/net.d', type: 'DirectoryOrCreate' } },
            { name: 'flannel-cfg', configMap: { name: configMapName } },
          ],
        },
      },
    },
  }),
];
