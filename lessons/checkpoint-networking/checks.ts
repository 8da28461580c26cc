import { visitorHeader, wrap } from '../../src/kubernetes/api/endpoints/visitor.ts';
import type { Namespace, NetworkPolicy, NetworkPolicyPeer, Service } from '../../src/kubernetes/api/generated/types.ts';
import type { Check, Look } from '../../src/lessons/check.ts';
import { deployed, exposes, goal, labelsOf, selectsComponent } from '../_helpers/checkpoint.ts';
import { commandLine, staysUp } from '../_helpers/command.ts';
import { all, must, portNumber, read } from '../_helpers/criteria.ts';
import { allowed } from '../_helpers/network.ts';
import { nameLabel, policyDifference } from '../_helpers/network-policy.ts';
import { isHollow, requestService } from '../_helpers/queries.ts';
import { hasIngressClass, ingressSends } from '../_helpers/routes.ts';

const portOption = /--port\s+(?<port>\d+)/;
const redisPort = '6379';
const host = 'bookshop.example';
const storefrontPods = { podSelector: { matchLabels: labelsOf('storefront') } };

async function isInternal(look: Look, name: 'catalog' | 'cart', replicas?: number) {
  const { pods, container } = await deployed(look, name, replicas);
  const { type, clusterIP, externalIPs } = (await exposes(look, name, pods)).spec;
  must(type === 'ClusterIP', `The Service ${name} has the type ${type}.`);
  must(!externalIPs?.length, `The Service ${name} has an external IP address.`);
  must(clusterIP !== 'None', `The Service ${name} has no virtual IP address.`);
  const port = portOption.exec(commandLine(container))?.groups?.port ?? redisPort;
  must(port === redisPort, `The container ${container.name} listens on port ${port}.`);
  staysUp(look, pods, container.name);
}

/** Asserts that the policy with a component's name lets exactly these peers connect to its port. */
async function admitsOnly(look: Look, name: 'catalog' | 'cart', port: number, from: NetworkPolicyPeer[]) {
  const { spec } = await read(look, 'NetworkPolicy', name);
  const subject = `The NetworkPolicy ${name}`;
  selectsComponent(subject, spec.podSelector, name);
  must(
    !spec.policyTypes?.includes('Egress') || spec.egress?.some(({ to, ports }) => !to?.length && !ports?.length),
    `${subject} restricts outgoing connections.`,
  );
  const { container, pods } = await deployed(look, name);
  const policies: NetworkPolicy[] = structuredClone(await all(look, 'NetworkPolicy'));
  // Replace named ports with the container's port numbers.
  const rulePorts = policies.flatMap((policy) => policy.spec.ingress ?? []).flatMap(({ ports = [] }) => ports);
  for (const each of rulePorts) {
    if (each.port) each.port = portNumber(container, each.port) ?? each.port;
  }
  const difference = policyDifference({
    policy: policies.find(({ metadata }) => metadata.name === name)!,
    policies,
    namespaces: await look.list<Namespace>('/api/v1/namespaces'),
    wanted: { podSelector: { matchLabels: labelsOf(name) }, ingress: [{ from, ports: [{ port }] }] },
    side: 'Ingress',
  });
  must(!difference, difference ?? '');
  // Another policy could block the connection at its other end.
  await allowed(look, (await deployed(look, 'storefront')).pods[0]!, pods[0]!, port);
}

export const checks: Record<string, Check> = {
  catalog: goal((look) => isInternal(look, 'catalog')),

  cart: goal((look) => isInternal(look, 'cart', 1)),

  ingress: goal(async (look) => {
    const { metadata, spec = {} } = await read(look, 'Ingress', 'bookshop');
    const { annotations = {} } = metadata;
    // nginx is also the default class.
    if (spec.ingressClassName ?? annotations['kubernetes.io/ingress.class'])
      await hasIngressClass(look, 'bookshop', 'nginx');
    // An Ingress without rules serves every host.
    const rules = spec.rules?.length ? spec.rules : [{ host: '' }];
    const other = rules.find((rule) => rule.host !== host);
    must(!other, `The Ingress bookshop serves ${other?.host || 'every host'}.`);
    must(!annotations['nginx.ingress.kubernetes.io/rewrite-target'], 'The Ingress bookshop rewrites paths.');
    await ingressSends(look, 'bookshop', host, '/api', { below: 'catalog:80', others: 'storefront:80' });
    for (const name of ['storefront', 'catalog'] as const) await exposes(look, name, (await deployed(look, name)).pods);
    if (isHollow(look)) return;

    const proxies = await look.list<Service>('/api/v1/namespaces/ingress-nginx/services');
    const proxy = proxies.find((each) => each.spec.type === 'LoadBalancer');
    must(proxy, 'The ingress controller has not started yet.');
    for (const path of ['/', '/api/books']) {
      const { status } = await requestService(look, proxy.metadata, path, { [visitorHeader]: wrap([['host', host]]) });
      must(status === 200, `http://${host}${path} returns ${status}. The ingress controller may still be starting.`);
    }
  }),

  'cart-policy': goal((look) => admitsOnly(look, 'cart', 6379, [storefrontPods])),

  'catalog-policy': goal((look) =>
    admitsOnly(look, 'catalog', 80, [
      storefrontPods,
      { namespaceSelector: { matchLabels: { [nameLabel]: 'ingress-nginx' } } },
    ]),
  ),
};
