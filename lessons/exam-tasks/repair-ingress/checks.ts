import type { IngressClass } from '../../../src/kubernetes/api/generated/types.ts';
import type { Check } from '../../../src/lessons/check.ts';
import { criterion, must } from '../../_helpers/criteria.ts';
import { forwards, isOnlyService, selectsDeployments } from '../../_helpers/network.ts';
import { hasIngressClass, ingressSends, ingressServesOnly } from '../../_helpers/routes.ts';
import { unchanged } from '../../_helpers/unchanged.ts';

export const checks: Record<string, Check> = {
  class: criterion(async (look, { app }) => {
    await hasIngressClass(look, app, 'nginx');
    for (const { metadata } of await look.list<IngressClass>('/apis/networking.k8s.io/v1/ingressclasses'))
      must(metadata.name === 'nginx', `The IngressClass ${metadata.name} was created.`);
  }),
  route: criterion(async (look, { ns, app }) => {
    const host = `${app}.${ns}.example`;
    await ingressSends(look, app, host, '/app', { below: `${app}:8080`, others: 'nowhere' });
    await ingressServesOnly(look, app, host);
  }),
  service: criterion(async (look, { app }) => {
    await forwards(look, app, 8080, 80);
    await unchanged(look, 'Deployment', app);
    await selectsDeployments(look, app, app);
    await isOnlyService(look, app);
  }),
};
