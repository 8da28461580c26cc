import { ingressClasses, ingresses } from '../../kubernetes/client/resources.ts';
import type { Addon } from '../addon.ts';
import { servedIngresses } from './classes.ts';

export const ingressNginx: Addon = {
  name: 'ingress-nginx',
  version: '1.12.1',
  description: 'Ingress controller',
  aliases: ['ingress'],
  // An unused nginx would cost every cluster memory.
  onDemand: {
    kinds: ['IngressClass'],
    trigger: 'Ingress of its class',
    inputs: [ingresses, ingressClasses],
    isNeeded: (list) => servedIngresses(list(ingresses), list(ingressClasses)).length > 0,
  },
  markerRole: 'ingress-nginx',
  ingressClass: 'nginx',
  manifests: async () => (await import('./manifests.ts')).manifests,
  programs: {
    'ingress-nginx': {
      // It drives a real nginx, which hollow nodes cannot run.
      images: [],
      async load() {
        const { startIngressNginx } = await import('./index.ts');
        // The container starts without waiting for the API server.
        return async (...args) => void startIngressNginx(...args);
      },
    },
  },
};
