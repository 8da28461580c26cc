import type { Gateway, HTTPRoute } from '../../src/addons/gateway-api/api.ts';
import { parseCertificate, profileOf } from '../../src/cluster/kubeadm-files/certificates.ts';
import { matches } from '../../src/kubernetes/api/selection/requirement.ts';
import type { Check, Look } from '../../src/lessons/check.ts';
import { containerWith, goal, hasLabels } from '../_helpers/checkpoint.ts';
import { fileAt, keyIn, must, read, rolledOut, same } from '../_helpers/criteria.ts';
import { gatewayApiPath, routesTo } from '../_helpers/gateway.ts';
import { forwards, selectsDeployments } from '../_helpers/network.ts';
import { nameLabel, podOutside } from '../_helpers/network-policy.ts';
import { has, isHollow } from '../_helpers/queries.ts';
import { describeShares, httpRouteSends, isBelow } from '../_helpers/routes.ts';

const namespace = 'bookshop-live';
const host = 'bookshop.example';
const stable = `${namespace}/storefront:80`;
const canary = `${namespace}/storefront-canary:80`;

/** Asserts the rules for all listeners, and returns the programmed one on a port. */
async function listenerOn(look: Look, port: number, protocol: string) {
  const gateway = await look.get<Gateway>(gatewayApiPath('gateways/bookshop', namespace));
  must(gateway, `There is no Gateway named bookshop in the namespace ${namespace}.`);
  const own = { [nameLabel]: namespace };
  for (const { name, hostname = 'every host', allowedRoutes } of gateway.spec.listeners) {
    must(hostname === host, `The listener ${name} accepts requests for ${hostname}.`);
    const { from = 'Same', selector } = allowedRoutes?.namespaces ?? {};
    const selectsOnlyOwn = from === 'Selector' && matches(selector, own) && !podOutside(selector, { matchLabels: own });
    must(
      from === 'Same' || selectsOnlyOwn,
      `The listener ${name} can admit routes from other namespaces than ${namespace}.`,
    );
  }
  const listener = gateway.spec.listeners.find((each) => each.port === port && each.protocol === protocol);
  must(listener, `The Gateway does not accept ${protocol} on port ${port}.`);
  const status = gateway.status?.listeners?.find(({ name }) => name === listener.name);
  must(status, `No controller of the class ${gateway.spec.gatewayClassName} has processed the listener.`);
  for (const condition of status.conditions) {
    if (!['Accepted', 'ResolvedRefs', 'Programmed'].includes(condition.type)) continue;
    must(condition.status === 'True', `${condition.reason}: ${condition.message}`);
  }
  must(has(gateway, 'Programmed'), 'The Gateway is not programmed yet.');
  return listener;
}

/** Asserts that the API's requests go to the catalog, and the others to `site`. Returns the route. */
async function routes(look: Look, site: (headers: Record<string, string>) => string): Promise<HTTPRoute> {
  await httpRouteSends(look, 'bookshop', 'bookshop', {
    host,
    prefix: '/api',
    header: { 'x-track': 'canary' },
    backend: (path, headers) => (isBelow(path, '/api') ? `${namespace}/catalog:8080` : site(headers)),
  });
  const route = (await look.get<HTTPRoute>(gatewayApiPath('httproutes/bookshop', namespace)))!;
  must(
    !route.spec.rules.some(({ filters }) => filters?.some(({ urlRewrite }) => urlRewrite?.path)),
    'The route rewrites paths.',
  );
  if (isHollow(look)) return route;
  const verdict = await routesTo(look, 'bookshop', `http://${host}/api/books`, 'Moby-Dick', {}, namespace);
  must(verdict === true, String(verdict));
  return route;
}

const shares = describeShares([
  { cluster: stable, weight: 19 },
  { cluster: canary, weight: 1 },
]);
const splits = (look: Look) => routes(look, (headers) => (headers['x-track'] === 'canary' ? canary : shares));

async function versionsAreApart(look: Look): Promise<void> {
  for (const name of ['storefront-canary', 'storefront']) {
    await selectsDeployments(look, name, name);
    await forwards(look, name, 80, 8080);
  }
}

export const checks: Record<string, Check> = {
  gateway: goal((look) => listenerOn(look, 80, 'HTTP')),

  route: goal((look) => routes(look, () => stable), namespace),

  canary: goal(async (look) => {
    const subject = 'The Deployment storefront-canary';
    const { template } = (await read(look, 'Deployment', 'storefront-canary')).spec;
    hasLabels(subject, template, 'storefront');
    same("The new pod's label track", template.metadata?.labels?.track, 'canary');
    const container = containerWith(subject, template.spec!, 'nginx-unprivileged');
    const { source } = fileAt(template.spec!, container, '/usr/share/nginx/html', 'index.html', 'shop-pages-v2');
    same('The source of index.html', source, keyIn('ConfigMap', 'shop-pages-v2', 'index.html'));
    await rolledOut(look, 'storefront-canary', 1);
    await versionsAreApart(look);
  }, namespace),

  split: goal(async (look) => {
    await splits(look);
    await versionsAreApart(look);
  }, namespace),

  https: goal(async (look) => {
    await listenerOn(look, 80, 'HTTP');
    const { name, tls } = await listenerOn(look, 443, 'HTTPS');
    const { data } = await read(look, 'Secret', tls?.certificateRefs?.[0]?.name);
    const certificate = parseCertificate(atob(data?.['tls.crt'] ?? ''));
    const names = (certificate && profileOf(certificate).dnsNames) ?? [];
    must(names.includes(host), `The certificate's alternative names are: ${names.join(', ') || 'none'}.`);
    const { parentRefs = [] } = (await splits(look)).spec;
    must(
      parentRefs.some(
        (ref) => ref.name === 'bookshop' && (ref.sectionName ?? name) === name && (ref.port ?? 443) === 443,
      ),
      `The HTTPRoute bookshop is not attached to the listener ${name}.`,
    );
  }, namespace),
};
