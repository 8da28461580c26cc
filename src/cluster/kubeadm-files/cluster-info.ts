// The ConfigMap from which anyone can learn the API server's URL and CA certificate.

import { manifest } from '../../addons/shared/manifests.ts';
import { configMaps } from '../../kubernetes/client/resources.ts';
import { readerRole } from './reader-role.ts';

export const clusterInfoKey = { namespace: 'kube-public', name: 'cluster-info' };

const embeddedCa = /(?<=authority-data: )\S+/;

/** `ca` is in PEM. */
export const withCa = (kubeconfig: string, ca: string): string => kubeconfig.replace(embeddedCa, btoa(ca));

export const clusterInfoObjects = (kubeconfig: string) =>
  [
    manifest(configMaps, { metadata: clusterInfoKey, data: { kubeconfig } }),
    ...readerRole('configmaps', clusterInfoKey, 'kubeadm:bootstrap-signer-clusterinfo', 'User', ['system:anonymous']),
  ] as const;
