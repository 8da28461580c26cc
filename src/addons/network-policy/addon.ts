import type { Addon } from '../addon.ts';

export const networkPolicy: Addon = {
  name: 'network-policy',
  version: '1.36.0',
  description: 'Permissions of the NetworkPolicy agents',
  default: true,
  markerRole: 'system:network-policies',
  internal: true,
  manifests: async () => (await import('./manifests.ts')).manifests,
};
