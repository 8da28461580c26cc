import type { Check, Look } from '../../../src/lessons/check.ts';
import { criterion, must, original, read, rolledOut, same } from '../../_helpers/criteria.ts';
import { forwards, selectsDeployments } from '../../_helpers/network.ts';
import { keepsLabels } from '../../_helpers/unchanged.ts';

async function selectsApp(look: Look, service: string | undefined) {
  const { app = '' } = look.values;
  await selectsDeployments(look, service, app);
  keepsLabels(await original(look, 'Pod', `${app}-cache`), { app, tier: 'cache' });
}

export const checks: Record<string, Check> = {
  port: criterion(async (look, { app }) => {
    await rolledOut(look, app);
  }),
  external: criterion(async (look, { app, port, nodePort }) => {
    await selectsApp(look, app);
    same('The node port', (await forwards(look, app, port, 80)).nodePort, nodePort);
    const { externalTrafficPolicy } = (await read(look, 'Service', app)).spec;
    must(externalTrafficPolicy !== 'Local', 'With externalTrafficPolicy: Local, nodes without a pod drop the traffic.');
  }),
  headless: criterion(async (look, { app }) => {
    await selectsApp(look, `${app}-pods`);
    await forwards(look, `${app}-pods`, 80, 80);
  }),
};
