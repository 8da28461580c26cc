// The registry entry of the service mesh.

import type { Addon } from '../addon.ts';
import { hint } from './hint.ts';
import { repositories, version } from './images.ts';
import { kinds } from './kinds.ts';

export const istio: Addon = {
  name: 'istio',
  version,
  description: 'A service mesh with sidecars, compatible with Istio',
  dependencies: ['coredns'],
  kinds,
  hint,
  fieldManagers: ['istiod'],
  manifests: async (_, values) => (await import('./manifests/index.ts')).manifests(values),
  currentValues: async (client, values) => (await import('./manifests/index.ts')).currentValues(client, values),
  programs: {
    istiod: { images: repositories('pilot'), load: async () => (await import('./istiod/main.ts')).runIstiod },
    'istio-proxy': {
      images: repositories('proxyv2'),
      load: async () => (await import('./proxy-image.ts')).runProxyImage,
    },
  },
};
