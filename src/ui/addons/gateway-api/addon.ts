// Gateway API in the page.

import type { UiAddon } from '../registry.ts';

export const gatewayApi: UiAddon = {
  title: 'Gateway API',
  chips: () => import('./chips.ts'),
  terms: {
    Gateway: 'Requests a proxy or load balancer. Its listeners define ports, protocols and certificates.',
    'Gateway API': 'The successor of Ingress: an add-on API with separate resources for entry points and routes.',
    GatewayClass: 'A type of Gateway, with the controller that implements it.',
    HTTPRoute: 'Rules that attach to a Gateway and route HTTP requests to Services.',
    ReferenceGrant: 'Permits Gateways or routes in other namespaces to refer to objects in its namespace.',
  },
};
