import type { Check } from '../../../src/lessons/check.ts';
import { criterion, original, rolledOut, sameImage, templateOf } from '../../_helpers/criteria.ts';
import { forwards, selectsDeployments } from '../../_helpers/network.ts';
import { unchanged } from '../../_helpers/unchanged.ts';

export const checks: Record<string, Check> = {
  green: criterion(async (look, { app, replicas }) => {
    sameImage((await templateOf(look, `${app}-green`)).container, 'nginx:1.27');
    await rolledOut(look, `${app}-green`, replicas);
  }),
  switched: criterion(async (look, { app }) => {
    await original(look, 'Service', app);
    await unchanged(look, 'Deployment', `${app}-blue`);
    await rolledOut(look, `${app}-blue`);
    await selectsDeployments(look, app, `${app}-green`);
    await forwards(look, app, 80, 80);
  }),
};
