import type { Namespace, NetworkPolicy } from '../../../src/kubernetes/api/generated/types.ts';
import type { Check, Look } from '../../../src/lessons/check.ts';
import { all, criterion, must, read } from '../../_helpers/criteria.ts';
import { allowed, podLike } from '../../_helpers/network.ts';
import { nameLabel, podOutside, policyDifference } from '../../_helpers/network-policy.ts';

const selector = (app = '') => ({ matchLabels: { app } });
const pod = ({ values }: Look, app = '') => podLike(`app=${app}`, values.ns, { app });

async function allowsExactly(look: Look, side: 'Ingress' | 'Egress', includes?: (peer: string) => boolean) {
  const { app, client, port } = look.values;
  const wanted: NetworkPolicy['spec'] = {
    podSelector: selector(app),
    ingress: [{ from: [{ podSelector: selector(client) }], ports: [{ port: 80 }] }],
    egress: [
      { to: [{ podSelector: selector('db') }], ports: [{ port: Number(port) }] },
      {
        to: [{ namespaceSelector: { matchLabels: { [nameLabel]: 'kube-system' } } }],
        ports: [{ port: 53 }, { port: 53, protocol: 'UDP' }],
      },
    ],
  };
  const policy = await read(look, 'NetworkPolicy', app);
  const policies = await all(look, 'NetworkPolicy');
  const namespaces = await look.list<Namespace>('/api/v1/namespaces');
  const difference = policyDifference({ policy, policies, namespaces, wanted, side, includes });
  must(!difference, difference ?? '');
}

// `allowed` finds policies that block a connection at its other end.
export const checks: Record<string, Check> = {
  ingress: criterion(async (look, { app, client }) => {
    await allowsExactly(look, 'Ingress');
    await allowed(look, pod(look, client), pod(look, app), 80);
  }),
  egress: criterion(async (look, { app, port }) => {
    await allowsExactly(look, 'Egress', (peer) => peer !== 'kube-system');
    await allowed(look, pod(look, app), pod(look, 'db'), port);
  }),
  dns: criterion((look) => allowsExactly(look, 'Egress', (peer) => peer === 'kube-system')),
  scope: criterion(async (look, { app }) => {
    const { podSelector } = (await read(look, 'NetworkPolicy', app)).spec;
    const missing = podOutside(selector(app), podSelector);
    must(!missing, `The policy does not select ${missing}.`);
    const extra = podOutside(podSelector, selector(app));
    must(!extra, `The policy also selects ${extra}.`);
  }),
};
