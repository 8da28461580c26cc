// The static pods of a control-plane node. Upstream: cmd/kubeadm/app/phases/{controlplane,etcd}.

import { toYaml } from '../../base/lib/encoding/yaml.ts';
import { type Component, components } from '../../cluster/config/config.ts';
import { type ComponentOverrides, imageOf } from './configuration.ts';
import { type ControlPlaneNode, kubernetesDir, manifestsDir, pkiDir } from './layout.ts';

interface StaticPod {
  flags: Record<string, string | number | boolean>;
  overrides: ComponentOverrides | undefined;
  cpu: string;
  probe: { host: string; port: number; path: string; scheme: 'HTTP' | 'HTTPS' };
  /** Host paths by volume name. */
  volumes: Record<string, string>;
  annotations?: Record<string, string>;
}

const pki = (files: Record<string, string>) =>
  Object.fromEntries(Object.entries(files).map(([flag, file]) => [flag, `${pkiDir}/${file}`]));

const etcd = ({ node: { name, ip }, configuration, etcdMembers, joinsEtcd }: ControlPlaneNode): StaticPod => ({
  overrides: configuration.etcd.local,
  flags: {
    name,
    'data-dir': configuration.etcd.local.dataDir,
    'advertise-client-urls': `https://${ip}:2379`,
    'initial-advertise-peer-urls': `https://${ip}:2380`,
    'initial-cluster': etcdMembers.map((each) => `${each.name}=https://${each.ip}:2380`).join(),
    ...(joinsEtcd && { 'initial-cluster-state': 'existing' }),
    'listen-client-urls': `https://127.0.0.1:2379,https://${ip}:2379`,
    'listen-metrics-urls': 'http://127.0.0.1:2381',
    'listen-peer-urls': `https://${ip}:2380`,
    'client-cert-auth': true,
    'peer-client-cert-auth': true,
    'snapshot-count': 10000,
    ...pki({
      'cert-file': 'etcd/server.crt',
      'key-file': 'etcd/server.key',
      'trusted-ca-file': 'etcd/ca.crt',
      'peer-cert-file': 'etcd/peer.crt',
      'peer-key-file': 'etcd/peer.key',
      'peer-trusted-ca-file': 'etcd/ca.crt',
    }),
  },
  cpu: '100m',
  probe: { host: '127.0.0.1', port: 2381, path: '/livez', scheme: 'HTTP' },
  volumes: { 'etcd-certs': `${pkiDir}/etcd`, 'etcd-data': configuration.etcd.local.dataDir },
  annotations: { 'kubeadm.kubernetes.io/etcd.advertise-client-urls': `https://${ip}:2379` },
});

const apiServer = ({ node: { ip }, configuration: { networking, apiServer } }: ControlPlaneNode): StaticPod => ({
  overrides: apiServer,
  flags: {
    'advertise-address': ip,
    'allow-privileged': true,
    'authorization-mode': 'Node,RBAC',
    'enable-admission-plugins': 'NodeRestriction',
    'enable-bootstrap-token-auth': true,
    'etcd-servers': 'https://127.0.0.1:2379',
    'kubelet-preferred-address-types': 'InternalIP,ExternalIP,Hostname',
    'requestheader-allowed-names': 'front-proxy-client',
    'requestheader-extra-headers-prefix': 'X-Remote-Extra-',
    'requestheader-group-headers': 'X-Remote-Group',
    'requestheader-username-headers': 'X-Remote-User',
    'secure-port': 6443,
    'service-account-issuer': `https://kubernetes.default.svc.${networking.dnsDomain}`,
    'service-cluster-ip-range': networking.serviceSubnet,
    ...pki({
      'client-ca-file': 'ca.crt',
      'etcd-cafile': 'etcd/ca.crt',
      'etcd-certfile': 'apiserver-etcd-client.crt',
      'etcd-keyfile': 'apiserver-etcd-client.key',
      'kubelet-client-certificate': 'apiserver-kubelet-client.crt',
      'kubelet-client-key': 'apiserver-kubelet-client.key',
      'proxy-client-cert-file': 'front-proxy-client.crt',
      'proxy-client-key-file': 'front-proxy-client.key',
      'requestheader-client-ca-file': 'front-proxy-ca.crt',
      'service-account-key-file': 'sa.pub',
      'service-account-signing-key-file': 'sa.key',
      'tls-cert-file': 'apiserver.crt',
      'tls-private-key-file': 'apiserver.key',
    }),
  },
  cpu: '250m',
  probe: { host: ip, port: 6443, path: '/livez', scheme: 'HTTPS' },
  volumes: { 'k8s-certs': pkiDir },
  annotations: { 'kubeadm.kubernetes.io/kube-apiserver.advertise-address.endpoint': `${ip}:6443` },
});

const clientFlags = (kubeconfig: string) => ({
  kubeconfig,
  'authentication-kubeconfig': kubeconfig,
  'authorization-kubeconfig': kubeconfig,
  'bind-address': '127.0.0.1',
  'leader-elect': true,
});

const controllerManager = ({
  configuration: { networking, clusterName, controllerManager },
}: ControlPlaneNode): StaticPod => ({
  overrides: controllerManager,
  flags: {
    ...clientFlags(`${kubernetesDir}/controller-manager.conf`),
    ...(networking.podSubnet && {
      'allocate-node-cidrs': true,
      'cluster-cidr': networking.podSubnet,
      'service-cluster-ip-range': networking.serviceSubnet,
    }),
    'cluster-name': clusterName,
    controllers: '*,bootstrapsigner,tokencleaner',
    'use-service-account-credentials': true,
    ...pki({
      'client-ca-file': 'ca.crt',
      'cluster-signing-cert-file': 'ca.crt',
      'cluster-signing-key-file': 'ca.key',
      'requestheader-client-ca-file': 'front-proxy-ca.crt',
      'root-ca-file': 'ca.crt',
      'service-account-private-key-file': 'sa.key',
    }),
  },
  cpu: '200m',
  probe: { host: '127.0.0.1', port: 10257, path: '/healthz', scheme: 'HTTPS' },
  volumes: { 'k8s-certs': pkiDir, kubeconfig: `${kubernetesDir}/controller-manager.conf` },
});

const scheduler = ({ configuration }: ControlPlaneNode): StaticPod => ({
  overrides: configuration.scheduler,
  flags: clientFlags(`${kubernetesDir}/scheduler.conf`),
  cpu: '100m',
  probe: { host: '127.0.0.1', port: 10259, path: '/livez', scheme: 'HTTPS' },
  volumes: { kubeconfig: `${kubernetesDir}/scheduler.conf` },
});

const staticPods = {
  etcd,
  'kube-apiserver': apiServer,
  'kube-controller-manager': controllerManager,
  'kube-scheduler': scheduler,
};

/** An extra argument replaces the flag of the same name. */
function argumentsOf({ flags, overrides }: StaticPod): string[] {
  const extraArgs = overrides?.extraArgs ?? [];
  const keptNames = Object.keys(flags).filter((name) => !extraArgs.some((extra) => extra.name === name));
  const defaults = keptNames.sort().map((name) => `--${name}=${flags[name]}`);
  const extras = extraArgs.map(({ name, value = '' }) => `--${name}=${value}`);
  return [...defaults, ...extras];
}

/** An extra volume replaces the volume of the same name. */
function mountsOf(component: Component, { volumes, overrides }: StaticPod) {
  const extraVolumes = overrides?.extraVolumes ?? [];
  const kept = Object.entries(volumes).filter(([name]) => !extraVolumes.some((extra) => extra.name === name));
  const defaults = kept.map(([name, path]) => ({
    name,
    hostPath: path,
    mountPath: path,
    readOnly: component !== 'etcd',
    pathType: name === 'kubeconfig' ? 'FileOrCreate' : 'DirectoryOrCreate',
  }));
  return [...defaults, ...extraVolumes];
}

function manifest(component: Component, layout: ControlPlaneNode): string {
  const staticPod = staticPods[component](layout);
  const { cpu, probe, annotations, overrides } = staticPod;
  const mounts = mountsOf(component, staticPod);
  const container = {
    name: component,
    image: imageOf(component, layout.configuration.kubernetesVersion),
    imagePullPolicy: 'IfNotPresent',
    command: [component, ...argumentsOf(staticPod)],
    env: overrides?.extraEnvs,
    resources: { requests: { cpu } },
    // kubeadm's period is 10 s, with the same total of four minutes.
    startupProbe: {
      httpGet: probe,
      initialDelaySeconds: 10,
      periodSeconds: 1,
      timeoutSeconds: 15,
      failureThreshold: 240,
    },
    livenessProbe: {
      httpGet: probe,
      initialDelaySeconds: 10,
      periodSeconds: 10,
      timeoutSeconds: 15,
      failureThreshold: 8,
    },
    volumeMounts: mounts.map(({ name, mountPath, readOnly }) => ({ name, mountPath, ...(readOnly && { readOnly }) })),
  };
  const pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: component, namespace: 'kube-system', labels: { component, tier: 'control-plane' }, annotations },
    spec: {
      containers: [container],
      hostNetwork: true,
      priority: 2000001000,
      priorityClassName: 'system-node-critical',
      volumes: mounts.map(({ name, hostPath, pathType = '' }) => ({
        name,
        hostPath: { path: hostPath, type: pathType },
      })),
    },
    status: {},
  };
  return toYaml(pod);
}

/** Contents by absolute path. */
export function manifestFiles(layout: ControlPlaneNode): Record<string, string> {
  const files: Record<string, string> = {};
  for (const component of components) files[`${manifestsDir}/${component}.yaml`] = manifest(component, layout);
  return files;
}
