// Gateways and HTTPRoutes in the cluster view.

import type { Gateway, HTTPRoute } from '../../../addons/gateway-api/api.ts';
import { type AddonKind, statusOf } from '../addon-chips.ts';

const gatewayApi = {
  systemNamespace: 'gateway-system',
  apiGroup: 'gateway.networking.k8s.io',
  group: 'Network',
} as const;

export const kinds: readonly AddonKind[] = [
  {
    ...gatewayApi,
    kind: 'Gateway',
    resource: 'gateways',
    short: 'gtw',
    podLabel: 'gateway.networking.k8s.io/gateway-name',
    status: ({ status }: Gateway) =>
      statusOf(status?.conditions, ['Accepted', 'Programmed'], status?.addresses?.[0]?.value ?? ''),
  },
  {
    ...gatewayApi,
    kind: 'HTTPRoute',
    resource: 'httproutes',
    short: 'httproute',
    status: ({ spec, status }: HTTPRoute) =>
      statusOf(
        status?.parents?.flatMap(({ conditions }) => conditions ?? []),
        ['Accepted', 'ResolvedRefs'],
        spec?.hostnames?.join(', ') || 'any host',
      ),
  },
];
