// The kubelet's files, at the paths where its package and kubeadm put them.

import { defaultStaticPodPath } from '../config.ts';

export const caFile = '/etc/kubernetes/pki/ca.crt';
export const configFile = '/var/lib/kubelet/config.yaml';
export const kubeconfigFile = '/etc/kubernetes/kubelet.conf';
export const clientCertificateFile = '/var/lib/kubelet/pki/kubelet-client-current.pem';
export const runtimeEndpoint = 'unix:///run/containerd/containerd.sock';

export const isRuntimeEndpoint = (endpoint: string): boolean =>
  /^(unix:\/\/)?(\/var)?\/run\/containerd\/containerd\.sock$/.test(endpoint);

/** gRPC's error for a socket that does not exist. */
export const dialError = (endpoint: string): string =>
  `connection error: desc = "transport: Error while dialing: dial unix ${endpoint.replace('unix://', '')}: connect: no such file or directory"`;

export const runtimeValidationError = (endpoint: string): string =>
  `validate service connection: validate CRI v1 runtime API for endpoint "${endpoint}": rpc error: code = Unavailable desc = ${dialError(endpoint)}`;

export const defaultConfiguration = `apiVersion: kubelet.config.k8s.io/v1beta1
authentication:
  anonymous:
    enabled: false
  webhook:
    enabled: true
  x509:
    clientCAFile: ${caFile}
authorization:
  mode: Webhook
clusterDNS:
- 10.96.0.10
clusterDomain: cluster.local
containerRuntimeEndpoint: ${runtimeEndpoint}
kind: KubeletConfiguration
nodeStatusReportFrequency: 0s
staticPodPath: ${defaultStaticPodPath}
syncFrequency: 0s
`;

/** What `kubeadm join` writes before it starts the kubelet. */
export const kubeletConfigFiles = (
  configuration = defaultConfiguration,
  args: string[] = [],
): Record<string, string> => ({
  [configFile]: configuration,
  '/var/lib/kubelet/kubeadm-flags.env': `KUBELET_KUBEADM_ARGS="${args.join(' ')}"\n`,
});

export const kubeletKubeconfig = (server: string): string => `apiVersion: v1
clusters:
- cluster:
    certificate-authority: ${caFile}
    server: ${server}
  name: default-cluster
contexts:
- context:
    cluster: default-cluster
    user: default-auth
  name: default-context
current-context: default-context
kind: Config
users:
- name: default-auth
  user:
    client-certificate: ${clientCertificateFile}
    client-key: ${clientCertificateFile}
`;

const unit = (description: string, documentation: string, program: string, restartSeconds: number) => `[Unit]
Description=${description}
Documentation=${documentation}

[Service]
ExecStart=/usr/bin/${program}
Restart=always
RestartSec=${restartSeconds}

[Install]
WantedBy=multi-user.target
`;

export const packageFiles = (): Record<string, string> => ({
  '/usr/lib/systemd/system/containerd.service': unit(
    'containerd container runtime',
    'https://containerd.io',
    'containerd',
    5,
  ),
  '/usr/lib/systemd/system/kubelet.service': unit(
    'kubelet: The Kubernetes Node Agent',
    'https://kubernetes.io/docs/',
    'kubelet',
    10,
  ),
  '/usr/lib/systemd/system/kubelet.service.d/10-kubeadm.conf': `[Service]
Environment="KUBELET_KUBECONFIG_ARGS=--bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf --kubeconfig=${kubeconfigFile}"
Environment="KUBELET_CONFIG_ARGS=--config=/var/lib/kubelet/config.yaml"
# Written by kubeadm. Sets KUBELET_KUBEADM_ARGS.
EnvironmentFile=-/var/lib/kubelet/kubeadm-flags.env
# For your own flags. Sets KUBELET_EXTRA_ARGS.
EnvironmentFile=-/etc/default/kubelet
ExecStart=
ExecStart=/usr/bin/kubelet $KUBELET_KUBECONFIG_ARGS $KUBELET_CONFIG_ARGS $KUBELET_KUBEADM_ARGS $KUBELET_EXTRA_ARGS
`,
  '/etc/default/kubelet': 'KUBELET_EXTRA_ARGS=\n',
  '/var/lib/containerd/README':
    "Drydock's runtime stores nothing here. A Linux node uses /var/lib/containers, /var/lib/images and /var/lib/layers.\n",
  '/etc/crictl.yaml': `runtime-endpoint: ${runtimeEndpoint}\n`,
});
