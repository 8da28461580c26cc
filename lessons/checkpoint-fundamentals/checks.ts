import { compareQuantity } from '../../src/kubernetes/api/quantity.ts';
import { type Check, isReady } from '../../src/lessons/check.ts';
import { deployed, exposes, goal, serves } from '../_helpers/checkpoint.ts';
import { all, must, requestsOf } from '../_helpers/criteria.ts';

export const checks: Record<string, Check> = {
  storefront: goal(async (look) => serves(look, (await deployed(look, 'storefront', 3)).pods)),

  catalog: goal(async (look) => {
    const { pod, container, pods } = await deployed(look, 'catalog', 2);
    const cpu = pod.resources?.requests?.cpu ?? requestsOf(container).cpu;
    must(cpu && compareQuantity(cpu, '100m') === 0, `Each catalog pod reserves ${cpu ?? 'no'} CPU.`);
    await serves(look, pods);
  }),

  service: goal(async (look) => {
    const { spec } = await exposes(look, 'storefront', (await deployed(look, 'storefront')).pods);
    must(spec.clusterIP !== 'None', 'The Service storefront has no IP address of its own.');
  }),

  'set-aside': goal(async (look) => {
    const orphans = (await all(look, 'Pod')).filter(
      (pod) => pod.metadata.generateName?.startsWith('storefront-') && !pod.metadata.ownerReferences?.length,
    );
    const running = orphans.filter(isReady);
    must(running.length > 0, 'No running pod has left the Deployment storefront.');
    const listed = running.find(({ metadata }) => metadata.labels?.app === 'bookshop');
    must(listed, `The selector app=bookshop does not list ${running[0]?.metadata.name}.`);
    const { name, labels } = listed.metadata;
    const component = labels?.component ?? '';
    must(!['storefront', 'catalog'].includes(component), `${name} has the label component=${component}.`);
    await exposes(look, 'storefront', (await deployed(look, 'storefront', 3)).pods);
  }),
};
