// The permissions of the autoscaler and the activator.

import type { PolicyRule } from '../../../kubernetes/api/generated/types.ts';

const read = ['get', 'list', 'watch'];
const write = [...read, 'create', 'update', 'patch', 'delete'];

export const autoscalerRules: PolicyRule[] = [
  { apiGroups: [''], resources: ['configmaps', 'pods'], verbs: read },
  { apiGroups: [''], resources: ['services', 'endpoints'], verbs: write },
  { apiGroups: ['apps'], resources: ['deployments'], verbs: [...read, 'patch'] },
  { apiGroups: ['autoscaling'], resources: ['horizontalpodautoscalers'], verbs: write },
  { apiGroups: ['autoscaling.internal.knative.dev'], resources: ['*'], verbs: write },
  {
    apiGroups: ['networking.internal.knative.dev'],
    resources: ['serverlessservices', 'serverlessservices/status', 'serverlessservices/finalizers'],
    verbs: write,
  },
];

export const activatorRules: PolicyRule[] = [
  { apiGroups: [''], resources: ['endpoints', 'pods'], verbs: read },
  { apiGroups: ['serving.knative.dev'], resources: ['revisions'], verbs: read },
];
