// Applies the EnvoyFilter patches that configure a local rate limit. Those that insert a security filter fail closed
// (src/addons/istio/api/security/extensions.ts), and all others have no effect.

import { keyOf } from '../../../kubernetes/client/index.ts';
import type { RateLimit, Route, VirtualHost } from '../../routing/model.ts';
import { type EnvoyConfigPatch, type EnvoyFilter, proxyPorts } from '../api/index.ts';
import { envoyFilterApplies } from '../api/security/select.ts';
import type { MeshListener } from '../proxy/config.ts';
import { localRateLimitsOf, parseLocalRateLimit } from './local-rate-limit.ts';
import type { TrafficConfig } from './proxy-config.ts';
import type { ProxyScope } from './scope.ts';
import { sourceOf } from './snapshot.ts';

interface RateLimitPatch extends EnvoyConfigPatch {
  owner: EnvoyFilter;
  /** Links the configuration of a route or virtual host to the filter. */
  filterName: unknown;
  limit: RateLimit | undefined;
}

const contexts = { inbound: 'SIDECAR_INBOUND', outbound: 'SIDECAR_OUTBOUND', gateway: 'GATEWAY' };

const rateLimitPatches = (owner: EnvoyFilter): RateLimitPatch[] =>
  (owner.spec?.configPatches ?? []).flatMap((patch, index) =>
    localRateLimitsOf(patch).map(({ filterName, message }) => ({
      ...patch,
      owner,
      filterName,
      limit: parseLocalRateLimit(message, sourceOf(owner, `spec.configPatches[${index}]`)),
    })),
  );

/** In the order of application: by priority, then the root namespace first, then by age. */
function selectFilters({ snapshot: { envoyFilters, mesh }, workload }: ProxyScope): EnvoyFilter[] {
  const priority = ({ spec }: EnvoyFilter) => spec?.priority ?? 0;
  const namespaceRank = ({ metadata }: EnvoyFilter) => (metadata.namespace === mesh.rootNamespace ? 0 : 1);
  return envoyFilters
    .filter((filter) => envoyFilterApplies(filter, workload, mesh.rootNamespace))
    .sort((a, b) => priority(a) - priority(b) || namespaceRank(a) - namespaceRank(b));
}

const allows = <T>(wanted: T | undefined, ...actual: (T | undefined)[]) =>
  !wanted || wanted === 'ANY' || actual.includes(wanted);

const matchesListener = ({ match }: EnvoyConfigPatch, { direction, port }: MeshListener) =>
  allows(match?.context, contexts[direction]) &&
  allows(match?.listener?.portNumber, port, direction === 'inbound' ? proxyPorts.inbound : undefined) &&
  allows(match?.listener?.filterChain?.destinationPort, port);

function actionOf({ redirect, directResponse }: Route): string {
  if (directResponse) return 'DIRECT_RESPONSE';
  return redirect ? 'REDIRECT' : 'ROUTE';
}

function patchVirtualHost({ applyTo, match, limit }: RateLimitPatch, virtualHost: VirtualHost): void {
  const { name, domainName, route: wanted } = match?.routeConfiguration?.vhost ?? {};
  if (!allows(name, virtualHost.name) || !allows(domainName, ...virtualHost.domains)) return;
  if (applyTo === 'VIRTUAL_HOST') {
    virtualHost.rateLimit = limit;
    return;
  }
  const isSelected = (route: Route) => allows(wanted?.name, route.name) && allows(wanted?.action, actionOf(route));
  virtualHost.routes = virtualHost.routes.map((route) => (isSelected(route) ? { ...route, rateLimit: limit } : route));
}

/** As in Envoy, the limit of a route or virtual host applies only where the listener has the filter. */
export function applyEnvoyFilters(scope: ProxyScope, { listeners, routes }: TrafficConfig): void {
  const all = selectFilters(scope).flatMap((filter) => scope.isolated(filter, () => rateLimitPatches(filter)));
  for (const listener of listeners) {
    const patches = all.filter((patch) => matchesListener(patch, listener));
    const filters = patches.filter(({ applyTo }) => applyTo === 'HTTP_FILTER');
    const overrides = patches.filter(
      (patch) => !filters.includes(patch) && filters.some(({ filterName }) => filterName === patch.filterName),
    );
    const [first, ...others] = filters.filter(({ limit }) => limit);
    for (const { owner } of others) {
      scope.snapshot.report(
        owner,
        `a listener has only one rate limit in Drydock, and that of EnvoyFilter ${keyOf(first!.owner)} comes first`,
      );
    }
    for (const { http } of listener.filterChains) {
      if (!http) continue;
      http.rateLimit = first?.limit;
      for (const patch of overrides) {
        const { name, portNumber } = patch.match?.routeConfiguration ?? {};
        if (!allows(name, http.routes) || !allows(portNumber, listener.port, http.externalPort)) continue;
        for (const virtualHost of routes.find((each) => each.name === http.routes)?.virtualHosts ?? []) {
          patchVirtualHost(patch, virtualHost);
        }
      }
    }
  }
}
