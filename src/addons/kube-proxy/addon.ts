import type { Addon } from '../addon.ts';

export const kubeProxy: Addon = {
  name: 'kube-proxy',
  version: '1.36.0',
  description: 'Configuration of kube-proxy',
  default: true,
  internal: true,
  manifests: async (context) => (await import('./manifests.ts')).manifests(context),
};
