import { type Check, isReady, type Look } from '../../../src/lessons/check.ts';
import { all, criterion, given, must, read, rolledOut, same } from '../../_helpers/criteria.ts';
import { allowed, denied, podLike } from '../../_helpers/network.ts';
import { fromSetUp, keepsLabels, sameProgram, unchanged } from '../../_helpers/unchanged.ts';

/** The Deployment's current pods and a future one, provided that the policies and the target are as they were. */
async function pods(look: Look, name = '') {
  const { ns, app } = look.values;
  const policies = ['default-deny', 'allow-1', 'allow-2', 'allow-3'];
  for (const policy of policies) await unchanged(look, 'NetworkPolicy', policy);
  same('The number of NetworkPolicies', (await all(look, 'NetworkPolicy')).length, policies.length);
  const target = await read(look, 'Pod', name);
  fromSetUp('Pod', target);
  sameProgram(target.spec.containers[0]!, given(look, 'Pod', name)!.spec.containers[0]!);
  keepsLabels(target, { app: name });
  must(isReady(target), `The Pod ${name} is not ready.`);
  const { metadata: { labels = {} } = {}, spec } = (await read(look, 'Deployment', app)).spec.template;
  must(!spec?.hostNetwork, `The pods of ${app} use hostNetwork, so the policies cannot select them by label.`);
  return { target, clients: [...(await rolledOut(look, app)), podLike(`a new pod of ${app}`, ns, labels)] };
}

export const checks: Record<string, Check> = {
  open: criterion(async (look, { 'to.open': name }) => {
    const { clients, target } = await pods(look, name);
    for (const client of clients) await allowed(look, client, target, 80);
  }),
  closed: criterion(async (look, { 'to.closed': name }) => {
    const { clients, target } = await pods(look, name);
    for (const client of clients) await denied(look, client, target, 80);
  }),
};
