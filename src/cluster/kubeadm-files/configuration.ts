// kubeadm's ClusterConfiguration (kubeadm.k8s.io/v1beta4): the settings that all control-plane nodes share.

import type { ClusterConfig, Component } from '../../cluster/config/config.ts';
import { advertiseAddress } from '../../cluster/config/pki.ts';
import type { EnvVar } from '../../kubernetes/api/generated/types.ts';
import { componentImages, kubernetesVersion, pkiDir } from './layout.ts';

export const kubeadmApiVersion = 'kubeadm.k8s.io/v1beta4';

export interface ComponentOverrides {
  extraArgs?: { name: string; value?: string }[];
  extraEnvs?: EnvVar[];
  extraVolumes?: { name: string; hostPath: string; mountPath: string; readOnly?: boolean; pathType?: string }[];
}

export interface ClusterConfiguration {
  apiVersion: typeof kubeadmApiVersion;
  kind: 'ClusterConfiguration';
  apiServer?: ComponentOverrides & { certSANs?: string[] };
  certificatesDir: string;
  clusterName: string;
  /** HOST or HOST:PORT. Without it, no other control-plane node can join. */
  controlPlaneEndpoint?: string;
  controllerManager?: ComponentOverrides;
  dns?: { disabled?: boolean };
  encryptionAlgorithm: string;
  etcd: { local: ComponentOverrides & { dataDir: string } };
  imageRepository: string;
  kubernetesVersion: string;
  /** Without `podSubnet`, nodes are not assigned pod CIDRs. */
  networking: { dnsDomain: string; podSubnet?: string; serviceSubnet: string };
  proxy?: { disabled?: boolean };
  scheduler?: ComponentOverrides;
}

/** Upstream's defaults, apart from the type of the keys. */
export const baseConfiguration: ClusterConfiguration = {
  apiVersion: kubeadmApiVersion,
  kind: 'ClusterConfiguration',
  certificatesDir: pkiDir,
  clusterName: 'kubernetes',
  encryptionAlgorithm: 'ECDSA-P256',
  etcd: { local: { dataDir: '/var/lib/etcd' } },
  imageRepository: 'registry.k8s.io',
  kubernetesVersion,
  networking: { dnsDomain: 'cluster.local', serviceSubnet: '10.96.0.0/12' },
};

/** The configuration of a cluster that the page initializes itself. */
export const defaultConfiguration = ({ kubeadm, networking }: ClusterConfig): ClusterConfiguration => ({
  ...baseConfiguration,
  controlPlaneEndpoint: `${advertiseAddress.address}:${advertiseAddress.port}`,
  kubernetesVersion: kubeadm?.version ?? kubernetesVersion,
  networking: { dnsDomain: 'cluster.local', podSubnet: networking.podSubnet, serviceSubnet: networking.serviceSubnet },
});

export const imageOf = (component: Component, version: string): string =>
  componentImages[component].replace(kubernetesVersion, version);

/** The HOST:PORT that clients use: the control-plane endpoint if there is one, or else the API server at `ip`. */
export function endpointOf({ controlPlaneEndpoint }: ClusterConfiguration, ip: string): string {
  const host = controlPlaneEndpoint || ip;
  return host.includes(':') ? host : `${host}:${advertiseAddress.port}`;
}
