// Flannel: a pod network for clusters without the default one, as a VXLAN overlay or as plain routes.

import type { Addon } from '../addon.ts';
import { image, version } from './names.ts';

export const flannel: Addon = {
  name: 'flannel',
  version,
  description: 'An overlay pod network, for clusters with disableDefaultCNI',
  podNetwork: true,
  manifests: async (context) => (await import('./manifests.ts')).manifests(context),
  programs: {
    flanneld: {
      images: [image, 'docker.io/flannel/flannel'],
      load: async () => (await import('./flanneld.ts')).runFlanneld,
    },
  },
};
