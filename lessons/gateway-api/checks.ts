import type { Gateway, HTTPRoute, HTTPRouteRule } from '../../src/addons/gateway-api/api.ts';
import type { Check, Look, Verdict } from '../../src/lessons/check.ts';
import { gatewayApiPath, routesTo } from '../_helpers/gateway.ts';

type Expectation = [url: string, backend: string, headers?: Record<string, string>];

async function routesAll(look: Look, ...expectations: Expectation[]): Promise<Verdict> {
  for (const expectation of expectations) {
    const verdict = await routesTo(look, 'public', ...expectation);
    if (verdict !== true) return verdict;
  }
  return true;
}

function percentOf({ backendRefs = [] }: HTTPRouteRule, backend: string): number {
  const sum = (refs: typeof backendRefs) => refs.reduce((total, { weight }) => total + weight, 0);
  const backendWeight = sum(backendRefs.filter(({ name }) => name === backend));
  const totalWeight = sum(backendRefs) || 1;
  return Math.round((100 * backendWeight) / totalWeight);
}

const homepage: Expectation = ['http://shop.example/', 'homepage'];

export const checks: Record<string, Check> = {
  route: (look) => routesAll(look, homepage, ['http://shop.example/orders/42', 'orders-v1']),

  // A sample of requests cannot prove a ratio, so this reads the rules.
  split: async (look) => {
    const routes = await look.list<HTTPRoute>(gatewayApiPath('httproutes'));
    const rules = routes.flatMap(({ spec }) => (spec.hostnames?.includes('shop.example') ? spec.rules : []));
    /** The rule that matches /orders with exactly this header, or with none. */
    const ordersRule = (header = '') =>
      rules.find(({ matches }) =>
        matches.some(
          ({ path, headers = [] }) =>
            /^\/orders\/?$/.test(path.value) && headers.map(({ name }) => name.toLowerCase()).join() === header,
        ),
      );
    const general = ordersRule();
    if (!general) return 'No rule matches /orders without a header.';
    const v1 = percentOf(general, 'orders-v1');
    const v2 = percentOf(general, 'orders-v2');
    if (v1 !== 80 || v2 !== 20) return `The rule for /orders sends ${v1}% to orders-v1 and ${v2}% to orders-v2.`;
    const beta = ordersRule('x-channel');
    if (!beta) return 'No rule has both the path /orders and the header x-channel in one item of matches.';
    if (!beta.matches.some(({ headers }) => headers?.[0]?.value === 'beta') || percentOf(beta, 'orders-v2') !== 100)
      return 'The header rule must match the value beta, and have orders-v2 as its only backend.';
    return routesAll(look, ['http://shop.example/orders', 'orders-v2', { 'x-channel': 'beta' }]);
  },

  grant: async (look) =>
    (await look.list(gatewayApiPath('referencegrants', 'accounting'))).length === 0
      ? 'There is no ReferenceGrant in the namespace of the Service.'
      : routesAll(look, ['http://shop.example/invoices/7', 'invoices']),

  shared: async (look) => {
    const verdict = await routesAll(look, homepage, ['http://accounting.example/', 'invoices']);
    if (verdict === true || (await look.list(gatewayApiPath('httproutes', 'accounting'))).length > 0) return verdict;
    return 'There is no HTTPRoute in the namespace accounting.';
  },

  https: async (look) => {
    const gateway = await look.get<Gateway>(gatewayApiPath('gateways/public'));
    const listener = gateway?.spec.listeners.find(({ protocol, port }) => protocol === 'HTTPS' && port === 443);
    if (!listener) return 'The Gateway public has no listener with the protocol HTTPS on port 443.';
    if (listener.hostname !== 'shop.example') return 'Set the hostname of the HTTPS listener to shop.example.';
    if (listener.tls?.certificateRefs?.[0]?.name !== 'shop-tls') return 'Name shop-tls in tls.certificateRefs.';
    const status = gateway?.status?.listeners?.find(({ name }) => name === listener.name);
    for (const type of ['Accepted', 'ResolvedRefs', 'Programmed']) {
      const condition = status?.conditions.find((each) => each.type === type);
      if (!condition) return 'The controller has not processed the listener yet.';
      if (condition.status !== 'True') return `The listener reports ${condition.reason}: ${condition.message}`;
    }
    return Boolean(status?.attachedRoutes) || 'No route is attached to the HTTPS listener.';
  },
};
