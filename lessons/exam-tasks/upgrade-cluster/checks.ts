import type { Check } from '../../../src/lessons/check.ts';
import { all } from '../../_helpers/queries.ts';
import { controlPlaneRuns, hasPackage, nodeRuns, wasDrained } from '../../_helpers/upgrade.ts';

export const checks: Record<string, Check> = {
  components: (look) => controlPlaneRuns(`v${look.values.version}`)(look),
  first: (look) => nodeRuns('controlplane', `v${look.values.version}`)(look),
  worker(look) {
    const { node1 = '', node2 = '', version } = look.values;
    return all(nodeRuns(node2, `v${version}`), hasPackage(node1, 'kubelet', 'v1.35.0'))(look);
  },
  drained: (look) => wasDrained(look.values.node2 ?? '', look.values.ns)(look),
};
