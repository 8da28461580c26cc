// Knative Services and Revisions in the cluster view.

import type { KnativeService, Revision } from '../../../addons/knative-serving/api/types.ts';
import { counted } from '../../common/counted.ts';
import { type AddonKind, statusOf } from '../addon-chips.ts';

const knative = {
  systemNamespace: 'knative-serving',
  apiGroup: 'serving.knative.dev',
  group: 'Workloads',
  status: ({ status }: KnativeService | Revision, pods: number) =>
    statusOf(status?.conditions, ['Ready'], pods === 0 ? 'scaled to zero' : counted(pods, 'pod')),
} as const;

export const kinds: readonly AddonKind[] = [
  { ...knative, kind: 'Service', resource: 'services', short: 'ksvc', podLabel: 'serving.knative.dev/service' },
  { ...knative, kind: 'Revision', resource: 'revisions', short: 'rev', podLabel: 'serving.knative.dev/revision' },
];
