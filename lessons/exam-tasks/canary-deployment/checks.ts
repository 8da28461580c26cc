import type { Check } from '../../../src/lessons/check.ts';
import { criterion, original, rolledOut, same, sameImage, templateOf } from '../queries-common.ts';
import { forwards, selectsDeployments } from '../queries-network.ts';

export const checks: Record<string, Check> = {
  canary: criterion(async (look, { app }) => {
    sameImage((await templateOf(look, `${app}-canary`)).container, 'nginx:1.27');
    await rolledOut(look, `${app}-canary`);
  }),
  replicas: criterion(async (look, { app, ...values }) => {
    for (const track of ['canary', 'stable']) await rolledOut(look, `${app}-${track}`, values[`split.${track}`]);
    const { metadata } = await original(look, 'Deployment', `${app}-stable`);
    same('The revision of the stable Deployment', metadata.annotations?.['deployment.kubernetes.io/revision'], 1);
  }),
  service: criterion(async (look, { app }) => {
    await selectsDeployments(look, app, `${app}-canary`, `${app}-stable`);
    await forwards(look, app, 80, 80);
  }),
};
