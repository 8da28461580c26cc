import type { Check, Look, Verdict } from '../../src/lessons/check.ts';
import { hasSidecars, proxyConfigOf, routeFor } from '../_helpers/mesh.ts';
import { logOf, podsOf } from '../_helpers/queries.ts';

const namespace = 'shop-routing';
const recentLogLines = 20;

/** Whether frontend's proxy sends this percentage of a user's requests to catalog v2. */
async function sendsToV2(look: Look, expected: number, user?: string): Promise<Verdict> {
  const config = await proxyConfigOf(look, 'frontend', namespace);
  const route = routeFor(config, 'catalog', user ? { 'end-user': user } : {});
  const backends = route?.backends?.filter(({ weight }) => weight > 0) ?? [];
  if (backends.length === 0) return 'Some requests to catalog match no rule. The last rule should have no match.';
  const total = backends.reduce((sum, { weight }) => sum + weight, 0);
  let share = 0;
  for (const { cluster, weight } of backends) {
    const endpoints = config.clusters.find(({ name }) => name === cluster)?.endpoints;
    if (!endpoints) return 'The route names a subset that no DestinationRule defines.';
    if (endpoints.length === 0) return 'The route names a subset with no pods. Compare its labels with theirs.';
    const v2Endpoints = endpoints.filter(({ workload }) => workload?.version === 'v2');
    share += (weight / total) * (v2Endpoints.length / endpoints.length);
  }
  const actual = Math.round(100 * share);
  return actual === expected || `v2 receives ${actual}% of the requests${user ? ` of ${user}` : ''}, not ${expected}%.`;
}

export const checks: Record<string, Check> = {
  async version(look) {
    const [version] = /[12]$/.exec(look.answer ?? '') ?? [];
    if (!version) return 'Enter v1 or v2.';
    const [pod] = await podsOf(look, 'loadgenerator', namespace);
    const log = pod ? await logOf(look, pod.metadata.name, 'loadgenerator', namespace) : '';
    const latest = log.split('\n').slice(-recentLogLines);
    return (
      latest.some((line) => line.includes(`catalog v${version}`)) ||
      'Read the version after "catalog" in the last lines of the log.'
    );
  },

  injected: (look) => hasSidecars(look, ['loadgenerator', 'frontend', 'catalog', 'inventory'], namespace),

  flag: async ({ answer = '' }) => /\bNC\b/i.test(answer) || 'The flag is the two letters after the status 503.',

  subsets: (look) => sendsToV2(look, 0),

  split: (look) => sendsToV2(look, 20),

  async tester(look) {
    const tester = await sendsToV2(look, 100, 'tester');
    return tester === true ? sendsToV2(look, 20, 'alice') : `${tester} The first rule that matches wins.`;
  },
};
