// Upstream's names.

export const version = '0.27.4';
export const image = 'ghcr.io/flannel-io/flannel';
export const namespace = 'kube-flannel';
export const daemonSetName = 'kube-flannel-ds';
export const configMapName = 'kube-flannel-cfg';
export const configDirectory = '/etc/kube-flannel';
