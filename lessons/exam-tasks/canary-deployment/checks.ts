import type { Check } from '../../../src/lessons/check.ts';
import { criterion, given, original, rolledOut, sameImage, templateOf } from '../../_helpers/criteria.ts';
import { forwards, selectsDeployments } from '../../_helpers/network.ts';
import { sameFields } from '../../_helpers/unchanged.ts';

export const checks: Record<string, Check> = {
  canary: criterion(async (look, { app }) => {
    sameImage((await templateOf(look, `${app}-canary`)).container, 'nginx:1.27');
    await rolledOut(look, `${app}-canary`);
  }),
  replicas: criterion(async (look, { app, ...values }) => {
    for (const track of ['canary', 'stable']) await rolledOut(look, `${app}-${track}`, values[`split.${track}`]);
    const stable = `${app}-stable`;
    const { spec } = await original(look, 'Deployment', stable);
    sameFields(
      `The pod template of ${stable} was changed`,
      spec.template,
      given(look, 'Deployment', stable)?.spec.template,
    );
  }),
  service: criterion(async (look, { app }) => {
    await selectsDeployments(look, app, `${app}-canary`, `${app}-stable`);
    await forwards(look, app, 80, 80);
  }),
};
