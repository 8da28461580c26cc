import { clusterObject, nodeIsReady, unitsOf } from '../../_helpers/control-plane.ts';
import { criterion, must } from '../../_helpers/criteria.ts';

export const checks = {
  ready: criterion((look, { node2 }) => nodeIsReady(look, node2)),
  enabled: criterion(async (look, { node2 }) => {
    for (const { name, enabled, load } of await unitsOf(look, node2)) {
      must(enabled, `The unit ${name} is disabled on ${node2}.`);
      must(load === 'loaded', `The unit ${name} cannot start on ${node2}: its load state is ${load}.`);
    }
  }),
  schedulable: criterion(async (look, { node2 }) => {
    await nodeIsReady(look, node2);
    const { spec } = await clusterObject(look, 'Node', node2);
    const taint = spec?.taints?.find(({ effect }) => effect !== 'PreferNoSchedule');
    must(!taint, `The taint ${taint?.key}:${taint?.effect} keeps new pods off ${node2}.`);
  }),
};
