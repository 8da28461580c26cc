import type { Check } from '../../../src/lessons/check.ts';
import { criterion, given, original, requestsOf, sameQuantity, templateOf } from '../../_helpers/criteria.ts';
import { sameFields, stillRuns } from '../../_helpers/unchanged.ts';

export const checks: Record<string, Check> = {
  requests: criterion(async (look, { app, ...values }) => {
    const requests = requestsOf((await templateOf(look, app)).container);
    sameQuantity('The CPU request', requests.cpu, `${values['size.cpu']}m`);
    sameQuantity('The memory request', requests.memory, `${values['size.memory']}Mi`);
  }),
  limit: criterion(async (look, { app, 'size.memory2': limit }) => {
    sameQuantity('The memory limit', (await templateOf(look, app)).container.resources?.limits?.memory, `${limit}Mi`);
  }),
  running: criterion(async (look, { app }) => {
    const { spec } = await original(look, 'ResourceQuota', 'compute');
    sameFields('The quota was changed', spec, given(look, 'ResourceQuota', 'compute')?.spec);
    await stillRuns(look, app, 2);
  }),
};
