import { criterion, must, read, requestsOf, same, sameQuantity, templateOf } from '../../_helpers/criteria.ts';

export const checks = {
  request: criterion(async (look, { app, cpu }) => {
    const { containers } = (await templateOf(look, app)).pod;
    for (const each of containers) sameQuantity(`The CPU request of ${each.name}`, requestsOf(each).cpu, cpu);
  }),
  range: criterion(async (look, { app }) => {
    const { spec } = await read(look, 'HorizontalPodAutoscaler', app);
    same('The API group of scaleTargetRef', spec?.scaleTargetRef.apiVersion?.split('/').at(-2), 'apps');
  }),
  metric: criterion(async (look, { app, target }) => {
    const { metrics = [] } = (await read(look, 'HorizontalPodAutoscaler', app)).spec ?? {};
    const cpu = metrics.map((each) => each.resource ?? each.containerResource).find((each) => each?.name === 'cpu');
    same('The target CPU utilization', cpu?.target.averageUtilization, target);
    must(
      metrics.length === 1,
      `The autoscaler has ${metrics.length} metrics, and follows whichever needs the most replicas.`,
    );
    const measured = metrics[0]?.containerResource?.container;
    if (measured) same("The metric's container", measured, (await templateOf(look, app)).container.name);
  }),
  rate: criterion(async (look, { app, period }) => {
    const { spec } = await read(look, 'HorizontalPodAutoscaler', app);
    const { policies = [], selectPolicy } = spec?.behavior?.scaleDown ?? {};
    const [policy] = policies.filter(({ type }) => type === 'Pods').sort((a, b) => a.value - b.value);
    must(policy, 'behavior.scaleDown has no policy of the type Pods.');
    same("The policy's value", policy.value, 1);
    same("The policy's periodSeconds", policy.periodSeconds, period);
    // With Max, the most permissive policy applies.
    if (policies.length > 1 || selectPolicy === 'Disabled') same('selectPolicy', selectPolicy, 'Min');
  }),
};
