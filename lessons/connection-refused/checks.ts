import type { Check } from '../../src/lessons/check.ts';
import { must } from '../_helpers/criteria.ts';
import { forwards, selectsDeployments } from '../_helpers/network.ts';
import { readyEndpoints } from '../_helpers/queries.ts';
import { asserting } from '../_helpers/troubleshooting.ts';

export const checks: Record<string, Check> = {
  served: asserting(async (look) => {
    const ready = await readyEndpoints(look, 'checkout');
    must(ready >= 3, `The Service checkout routes traffic to ${ready} of 3 pods.`);
    await selectsDeployments(look, 'checkout', 'checkout');
    await forwards(look, 'checkout', 80, 80);
  }),
};
