import type { MeshRecord } from '../../src/addons/istio/api/records.ts';
import type { Check } from '../../src/lessons/check.ts';
import { proxyConfigOf, recordsOf, routeFor } from '../_helpers/mesh.ts';

const namespace = 'shop-resilience';
const catalogPods = 2;
const msPerSecond = 1000;

/** Envoy's response flags. */
const upstreamOverflow = 'UO';
const rateLimited = 'RL';

const recorded =
  (app: string, matches: (record: MeshRecord) => boolean, hint: string): Check =>
  async (look) =>
    (await recordsOf(look, app, namespace)).some(matches) || hint;

export const checks: Record<string, Check> = {
  async timeout(look) {
    const timeout = routeFor(await proxyConfigOf(look, 'fortio', namespace), 'payments')?.timeout;
    if (!timeout)
      return "The route to payments has no timeout. Check the VirtualService's namespace and hosts, and that timeout is beside route.";
    return timeout === 2 * msPerSecond || `The timeout is ${timeout / msPerSecond}s, not 2s.`;
  },

  retried: recorded(
    'catalog',
    ({ status, attempts }) => status === 200 && attempts[0]?.status === 503,
    'No request has succeeded after a 503 yet. Apply a policy whose retryOn covers that status, then send requests to catalog.',
  ),

  ejected: recorded(
    'catalog',
    ({ decisions }) => decisions.some(({ type }) => type === 'outlier-detection'),
    'No endpoint has been ejected. Apply a rule for inventory that can eject one of its two pods, then send requests to catalog so that its sidecar sees the errors.',
  ),

  overflow: recorded(
    'fortio',
    ({ flags }) => flags.includes(upstreamOverflow),
    'No request of fortio has overflowed. Apply the rule, then send more than three at the same time.',
  ),

  limited: recorded(
    'catalog',
    ({ flags }) => flags.includes(rateLimited),
    'The sidecar of catalog has not rejected a request. Apply the EnvoyFilter, then send more than five.',
  ),

  async budget(look) {
    const { listeners } = await proxyConfigOf(look, 'catalog', namespace);
    const inbound = listeners.find(({ direction, port }) => direction === 'inbound' && port === 8080);
    const limit = inbound?.filterChains[0]?.http?.rateLimit;
    if (limit?.enabledPercent !== 100 || limit.enforcedPercent !== 100)
      return 'catalog does not enforce a rate limit on all requests.';
    const tokensPerFill = Math.min(limit.tokensPerFill, limit.maxTokens);
    const rate = (catalogPods * msPerSecond * tokensPerFill) / limit.fillInterval;
    if (rate !== 10) return `The two pods accept ${Number(rate.toPrecision(3))} requests per second, not 10.`;
    const burst = catalogPods * limit.maxTokens;
    return burst === 40 || `The two pods accept a burst of ${burst}, not 40.`;
  },
};
