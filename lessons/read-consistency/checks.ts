import type { ConfigMap } from '../../src/kubernetes/api/generated/types.ts';
import type { Check } from '../../src/lessons/check.ts';
import { lostQuorum, running } from '../_helpers/queries.ts';

export const checks: Record<string, Check> = {
  high: async (look) => {
    const status = await look.get<ConfigMap>('/api/v1/namespaces/default/configmaps/site-status');
    if (!status) return 'The ConfigMap site-status does not exist. Press Reset to restore it.';
    const banner = status.data?.['banner'] ?? 'unset';
    return banner === 'maintenance' || `In site-status, banner is ${banner}.`;
  },

  'read-index': async ({ answer = '' }) =>
    /^(1|one)$/i.test(answer) || 'Deliver one message at a time. The leader counts itself towards the quorum.',

  silent: lostQuorum,

  // Compares with the values in start/, because the revision may be compacted after the learner has read it.
  depth: async (look) => {
    if (running(look, 'etcd').length < 3) return 'Start all three etcd members.';
    const answer = look.answer?.replaceAll('"', '');
    if (answer === 'unlimited') return 'That is the current value. Read an earlier revision.';
    return answer === '417' || `The previous value was not "${answer}".`;
  },
};
