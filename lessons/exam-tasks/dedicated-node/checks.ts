import type { Node } from '../../../src/kubernetes/api/generated/types.ts';
import { tolerates } from '../../../src/kubernetes/client/component-helpers/taints.ts';
import { scheduledOnlyOn } from '../../_helpers/control-plane.ts';
import { criterion, must, templateOf } from '../../_helpers/criteria.ts';

export const checks = {
  node: criterion(async (look, { ns, node2 }) => {
    for (const { metadata, spec } of await look.list<Node>('/api/v1/nodes')) {
      const taints = spec?.taints?.filter((each) => each.key === `example.com/${ns}`) ?? [];
      for (const { key, effect } of taints) {
        must(metadata.name === node2, `${metadata.name} also has the taint ${key}.`);
        must(effect !== 'NoExecute', `The taint ${key}:NoExecute evicts running pods.`);
      }
    }
  }),
  toleration: criterion(async (look, { ns, app, pool }) => {
    const { tolerations = [] } = (await templateOf(look, app)).pod;
    const key = `example.com/${ns}`;
    const isTolerated = tolerations.some((each) => tolerates(each, { key, value: pool, effect: 'NoSchedule' }));
    must(isTolerated, `The tolerations are ${JSON.stringify(tolerations)}; none matches ${key}=${pool}:NoSchedule.`);
    must(
      tolerations.every((each) => each.key),
      'A toleration has no key, so it matches every taint.',
    );
  }),
  placement: criterion((look, { app, node2, pool }) => scheduledOnlyOn(look, app, 2, node2, pool)),
};
