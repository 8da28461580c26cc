import type { HTTPRoute } from '../../src/addons/gateway-api/api.ts';
import type { Check } from '../../src/lessons/check.ts';
import { gatewayApiPath, routesTo } from '../_helpers/gateway.ts';
import { podsOf } from '../_helpers/queries.ts';

export const checks: Record<string, Check> = {
  serving: (look) => routesTo(look, 'intranet', 'http://wiki.example/', 'wiki'),

  stale: async (look) => {
    if ((await podsOf(look, 'gateway-controller', 'gateway-system')).length > 0)
      return 'The controller still has a pod. Scale its Deployment to zero.';
    const route = await look.get<HTTPRoute>(gatewayApiPath('httproutes/wiki'));
    if (route?.spec.rules[0]?.backendRefs?.[0]?.name !== 'wiki-v2')
      return 'The HTTPRoute wiki does not have the backend wiki-v2 yet.';
    return (
      route.status?.parents[0]?.conditions[0]?.observedGeneration !== route.metadata.generation ||
      'The controller processed the change before it stopped. Start it, set the backend to wiki-v1, and repeat this step.'
    );
  },

  'caught-up': async (look) =>
    (await podsOf(look, 'gateway-controller', 'gateway-system')).length === 0
      ? 'The controller has no pod. Scale its Deployment to one replica.'
      : routesTo(look, 'intranet', 'http://wiki.example/', 'wiki-v2'),
};
