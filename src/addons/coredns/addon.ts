import type { Addon } from '../addon.ts';

export const coreDns: Addon = {
  name: 'coredns',
  version: '1.12.1',
  description: 'DNS for Services and pods',
  default: true,
  kubeadm: true,
  markerRole: 'system:coredns',
  manifests: async (context, values) => (await import('./manifests.ts')).manifests({ ...context, ...values }),
  programs: { coredns: { images: [], load: async () => (await import('./index.ts')).startCoreDns } },
};
