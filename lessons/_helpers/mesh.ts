// Queries for the checks of lessons that use Istio. They read from the proxies, so a rule counts once it is in effect.

import { proxyAdmin } from '../../src/addons/istio/api/admin.ts';
import { type MeshRecord, readRecords } from '../../src/addons/istio/api/records.ts';
import type { SecurityConfig } from '../../src/addons/istio/api/security/config.ts';
import { proxyTypeOf } from '../../src/addons/istio/api/workloads.ts';
import type { MeshProxyConfig } from '../../src/addons/istio/proxy/config.ts';
import type { TelemetryConfig } from '../../src/addons/istio/telemetry/config.ts';
import type { Route } from '../../src/addons/routing/model.ts';
import { selectRoute } from '../../src/addons/routing/route-table.ts';
import { HttpHeaders } from '../../src/base/lib/http/message.ts';
import type { Pod } from '../../src/kubernetes/api/generated/types.ts';
import { isReady, type Look, type Verdict } from '../../src/lessons/check.ts';
import { podsOf } from './queries.ts';

type SidecarConfig = MeshProxyConfig<SecurityConfig, TelemetryConfig>;

const shopPort = 8080;

/** An application's ready pods with a sidecar. Throws if there is none, which fails the check with that message. */
async function meshPodsOf(look: Look, app: string, namespace: string): Promise<[Pod, ...Pod[]]> {
  const [first, ...others] = (await podsOf(look, app, namespace)).filter((pod) => isReady(pod) && proxyTypeOf(pod));
  if (!first) throw new Error(`${app} has no ready pod with a sidecar yet.`);
  return [first, ...others];
}

/** Whether all pods of these applications are ready and have a sidecar. */
export async function hasSidecars(look: Look, apps: readonly string[], namespace: string): Promise<Verdict> {
  for (const app of apps) {
    const pods = await podsOf(look, app, namespace);
    const outside = pods.find((pod) => !proxyTypeOf(pod));
    if (outside)
      return `${outside.metadata.name} has no sidecar. It must be replaced while injection is enabled for it.`;
    if (pods.length === 0 || !pods.every(isReady)) return `${app} is not ready yet.`;
  }
  return true;
}

export async function proxyConfigOf(look: Look, app: string, namespace: string): Promise<SidecarConfig> {
  const [{ metadata }] = await meshPodsOf(look, app, namespace);
  const response = await proxyAdmin(look.fetch, metadata, '/config_dump');
  return ((await response.json()) as { config: SidecarConfig }).config;
}

/** The recent requests of an application's sidecars, in both directions. */
export async function recordsOf(look: Look, app: string, namespace: string): Promise<MeshRecord[]> {
  const pods = await meshPodsOf(look, app, namespace);
  const reports = await Promise.all(pods.map(({ metadata }) => readRecords(look.fetch, metadata)));
  return reports.flatMap(({ records }) => records);
}

const shopRequests = {
  catalog: { method: 'GET', target: '/products' },
  inventory: { method: 'GET', target: '/stock' },
  payments: { method: 'POST', target: '/charges' },
};

/** The route that a sidecar selects for a call to a service of the shop. */
export function routeFor(
  { routes }: SidecarConfig,
  host: keyof typeof shopRequests,
  headers: Record<string, string> = {},
): Route | undefined {
  const virtualHosts = routes.find(({ name }) => name === `${shopPort}`)?.virtualHosts ?? [];
  return selectRoute(
    { port: shopPort, virtualHosts },
    { ...shopRequests[host], headers: new HttpHeaders({ host, ...headers }) },
  );
}
