// The kinds of Knative Serving, with their plural and short names.

import type { Addon } from '../addon.ts';

export const kinds: NonNullable<Addon['kinds']> = {
  'serving.knative.dev': [
    ['Service', 'services', 'kservice', 'ksvc'],
    ['Configuration', 'configurations', 'config', 'cfg'],
    ['Revision', 'revisions', 'rev'],
    ['Route', 'routes', 'rt'],
    ['DomainMapping', 'domainmappings', 'dm'],
  ],
  'autoscaling.internal.knative.dev': [
    ['PodAutoscaler', 'podautoscalers', 'kpa', 'pa'],
    ['Metric', 'metrics'],
  ],
  'networking.internal.knative.dev': [
    ['ServerlessService', 'serverlessservices', 'sks'],
    ['Ingress', 'ingresses', 'kingress', 'king'],
    ['ClusterDomainClaim', 'clusterdomainclaims', 'cdc'],
  ],
};
