// No check compares durations, which depend on the learner's computer.

import { parseDuration } from '../../src/base/lib/go-duration.ts';
import { type Check, isReady } from '../../src/lessons/check.ts';
import { proxyConfigOf, recordsOf, routeFor } from '../_helpers/mesh.ts';
import { podsOf } from '../_helpers/queries.ts';

const namespace = 'shop-tracing';

export const checks: Record<string, Check> = {
  propagated: async (look) =>
    (await recordsOf(look, 'checkout', namespace)).some(
      ({ service, span }) => service?.name === 'payments' && span?.parentId,
    ) || 'checkout has not called payments with trace headers yet. Change its setting, and wait for the next purchase.',

  async faster(look) {
    const pods = (await podsOf(look, 'payments', namespace)).filter(isReady);
    const variables = pods.flatMap(({ spec }) => spec.containers[0]?.env ?? []);
    const isSlow = variables.some(({ name, value = '' }) => name === 'LATENCY' && parseDuration(value));
    return (
      (pods.length > 0 && !isSlow) ||
      'The slow pod has not been replaced yet. Compare the self times of the spans, not their durations.'
    );
  },

  async 'no-delay'(look) {
    const route = routeFor(await proxyConfigOf(look, 'checkout', namespace), 'inventory');
    if (!route) return 'checkout no longer has a route to inventory.';
    return (
      !route.fault?.delay?.percent || 'Purchases are still delayed. Select the client span with the longest self time.'
    );
  },

  async sampled(look) {
    const { sampling = 0 } = (await proxyConfigOf(look, 'loadgenerator', namespace)).telemetry.client;
    return sampling === 10 || `The first proxy, that of loadgenerator, samples ${sampling}% of the requests.`;
  },
};
