import type { Addon } from '../addon.ts';

export const kubeProxy: Addon = {
  name: 'kube-proxy',
  version: '1.36.0',
  description: 'Configuration of kube-proxy',
  default: true,
  kubeadm: true,
  internal: true,
  manifests: async (context, values) => (await import('./manifests.ts')).manifests({ ...context, ...values }),
};
