import type { Check } from '../../../src/lessons/check.ts';
import { criterion, original, rolledOut } from '../../_helpers/criteria.ts';
import { forwards, selectsDeployments } from '../../_helpers/network.ts';
import { keepsLabels, unchanged } from '../../_helpers/unchanged.ts';

const repaired = (variable: string) =>
  criterion(async (look, { [variable]: name = '' }) => {
    await original(look, 'Service', name);
    await unchanged(look, 'Deployment', name);
    await selectsDeployments(look, name, name);
    for (const pod of await rolledOut(look, name)) keepsLabels(pod, { app: name, tier: 'api' });
    await forwards(look, name, 8080, 80);
  });

export const checks: Record<string, Check> = {
  first: repaired('names.first'),
  second: repaired('names.second'),
};
