// Prometheus itself, from Debian's build, with kube-state-metrics.

import type { Addon } from '../addon.ts';
import { name, namespace, version } from './names.ts';

export const prometheus: Addon = {
  name,
  version,
  description: 'Metrics, PromQL and alerts with the real Prometheus',
  dependencies: ['coredns'],
  needsLinux: true,
  web: { namespace, name, port: 'http' },
  manifests: async () => (await import('./manifests.ts')).manifests(),
  programs: {
    'kube-state-metrics': {
      images: ['registry.k8s.io/kube-state-metrics/kube-state-metrics'],
      load: async () => (await import('./kube-state-metrics/program.ts')).run,
    },
  },
};
