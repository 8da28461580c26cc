import type { Check } from '../../src/lessons/check.ts';
import { must } from '../exam-tasks/queries-common.ts';
import { forwards, selectsDeployments } from '../exam-tasks/queries-network.ts';
import { readyEndpoints } from '../queries.ts';
import { asserting } from '../troubleshooting-queries.ts';

export const checks: Record<string, Check> = {
  served: asserting(async (look) => {
    const ready = await readyEndpoints(look, 'checkout');
    must(ready >= 3, `The Service checkout routes traffic to ${ready} of 3 pods.`);
    await selectsDeployments(look, 'checkout', 'checkout');
    await forwards(look, 'checkout', 80, 80);
  }),
};
