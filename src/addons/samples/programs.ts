// Stand-ins for the sample applications of upstream's tutorials. They run without any add-on.

import type { Addon } from '../addon.ts';

export const samplePrograms: NonNullable<Addon['programs']> = {
  'helloworld-go': {
    images: ['ghcr.io/knative/helloworld-go', 'gcr.io/knative-samples/helloworld-go'],
    load: async () => (await import('./helloworld.ts')).runHelloWorld,
  },
  'autoscale-go': {
    images: ['ghcr.io/knative/autoscale-go', 'gcr.io/knative-samples/autoscale-go'],
    load: async () => (await import('./autoscale.ts')).runAutoscale,
  },
  'echo-basic': {
    images: [
      'registry.k8s.io/gateway-api/echo-basic',
      'registry.k8s.io/gateway-api/conformance/echo-basic',
      'gcr.io/k8s-staging-gateway-api/echo-basic',
    ],
    load: async () => (await import('./echo.ts')).runEcho,
  },
};
