import type { PodDisruptionBudget } from '../../../src/kubernetes/api/generated/types.ts';
import { labelSelectorAsSelector, selectorMatches } from '../../../src/kubernetes/api/selection/labels.ts';
import { isEmpty } from '../../_helpers/control-plane.ts';
import { criterion, must, read, rolledOut } from '../../_helpers/criteria.ts';

export const checks = {
  budget: criterion(async (look, { ns, app }) => {
    const labels = (await read(look, 'Deployment', app)).spec.template.metadata?.labels;
    const names = (await look.list<PodDisruptionBudget>(`/apis/policy/v1/namespaces/${ns}/poddisruptionbudgets`))
      .filter(({ spec }) => spec?.selector && selectorMatches(labelSelectorAsSelector(spec.selector), labels))
      .map(({ metadata }) => metadata.name);
    must(
      names.some((name) => name === app),
      `The budget does not select the pods of ${app}.`,
    );
    must(names.length === 1, `The budgets ${names.join(' and ')} select the same pods, so every eviction is refused.`);
  }),
  drained: criterion(async (look, { app, node2 }) => {
    await isEmpty(look, node2);
    await rolledOut(look, app, 2);
  }),
};
