// An image registry at localhost:5000: Debian's build of the CNCF Distribution registry, on a PersistentVolume.

import type { Addon } from '../addon.ts';

export const imageRegistry: Addon = {
  name: 'registry',
  version: '2.8.3',
  description: 'An image registry at localhost:5000, for docker push',
  needsLinux: true,
  manifests: async () => (await import('./manifests.ts')).manifests,
};
