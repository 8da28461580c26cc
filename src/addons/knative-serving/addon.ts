// The registry entry of Knative Serving.

import type { Addon } from '../addon.ts';
import { repositories, version } from './images.ts';
import { kinds } from './kinds.ts';

export const knativeServing: Addon = {
  name: 'knative-serving',
  version,
  description: 'Request-driven autoscaling and revisions, compatible with Knative Serving',
  aliases: ['knative'],
  dependencies: ['coredns'],
  kinds,
  hint: async ({ error }) =>
    error.includes('autoscaling annotations must be put under')
      ? 'Knative scales each Revision separately, so the annotation belongs in the template. Move it there, or run: kn service update NAME --annotation-revision KEY=VALUE'
      : undefined,
  manifests: async () => (await import('./manifests/index.ts')).manifests(),
  programs: {
    'knative-controller': {
      images: [repositories.controller],
      load: async () => (await import('./reconciler/main.ts')).runController,
    },
    'knative-webhook': {
      images: [repositories.webhook],
      load: async () => (await import('./webhook/main.ts')).runWebhook,
    },
    'knative-autoscaler': {
      images: [repositories.autoscaler],
      load: async () => (await import('./autoscaler/main.ts')).runAutoscaler,
    },
    'knative-activator': {
      images: [repositories.activator],
      load: async () => (await import('./activator/main.ts')).runActivator,
    },
    'knative-queue': {
      images: [repositories.queue],
      load: async () => (await import('./queue/main.ts')).runQueueProxy,
    },
    'kourier-controller': {
      images: [repositories.kourier],
      load: async () => (await import('./kourier/main.ts')).runKourier,
    },
    'kourier-gateway': {
      images: [repositories.gateway],
      load: async () => (await import('../routing/proxy-program.ts')).runProxy,
    },
  },
};
